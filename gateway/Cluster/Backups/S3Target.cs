using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Amazon.S3;
using Amazon.S3.Model;
using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>A backup in a bucket. If that keeps versions, a name stands for its first version, and delete markers do not count.</summary>
/// <param name="lockFor">How long nobody can delete an object, at least. Null for no locks.</param>
internal sealed class S3Target(S3Place place, TimeSpan? lockFor, TimeProvider time) : IBackupTarget, IDisposable
{
    /// <summary>Locks last this much longer, so they have to be renewed only this often.</summary>
    public static readonly TimeSpan LockMargin = TimeSpan.FromDays(15);

    private readonly S3Requests _requests = new(place, time);
    private S3Versions? _versions;

    public string Location => place.ToString();

    public VersionAccess VersionAccess => Versions.Access;

    /// <summary>A rule of a bucket without versions has kept an object that was to be deleted.</summary>
    public bool HasBucketLock { get; private set; }

    private S3Versions Versions => _versions ?? LazyInitializer.EnsureInitialized(ref _versions, () => new(_requests, lockFor is not null));

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        PutAsync(name, content, lockFor + LockMargin, cancellation);

    /// <summary>With another lock than that of the backup, or none.</summary>
    public async Task PutAsync(string name, ReadOnlyMemory<byte> content, TimeSpan? lockedFor, CancellationToken cancellation)
    {
        await Versions.AreKeptAsync(cancellation);
        var bytes = MemoryMarshal.TryGetArray(content, out var array) && array.Array is not null ? array : content.ToArray();
        var digest = S3Client.Md5Of(bytes);
        var answer = await _requests.SendAsync(lockedFor is null ? "write objects" : "write locked objects", SendAsync, cancellation);
        Versions.NoteAnswer(answer.VersionId);

        Task<PutObjectResponse> SendAsync(IAmazonS3 client)
        {
            var request = new PutObjectRequest
            {
                BucketName = place.Bucket,
                Key = place.Prefix + name,
                InputStream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false),
                ContentType = "application/octet-stream",
                MD5Digest = digest,

                // Some servers refuse signed chunks, and some store their framing.
                UseChunkEncoding = false,
            };
            if (lockedFor is { } span)
                (request.ObjectLockMode, request.ObjectLockRetainUntilDate) = (ObjectLockMode.Compliance, EndOf(span));
            return client.PutObjectAsync(request, cancellation);
        }
    }

    public async Task<byte[]?> GetAsync(string name, int offset, int lengthMax, CancellationToken cancellation) =>
        (await ReadFirstVersionAsync(name, new WantedRange(offset, lengthMax, null), cancellation))?.Array;

    public async Task<int?> ReadIntoAsync(string name, byte[] buffer, CancellationToken cancellation) =>
        (await ReadFirstVersionAsync(name, new WantedRange(0, buffer.Length, buffer), cancellation))?.Count;

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var listing = await Versions.AreKeptAsync(cancellation)
            ? Versions.ListFirstAsync(folder, after, cancellation)
            : new S3Listing(_requests).ListObjectsAsync(folder, after, cancellation);
        await foreach (var stored in listing) yield return stored;
    }

    public async Task DeleteAsync(IReadOnlyList<StoredObject> objects, CancellationToken cancellation)
    {
        var (names, deletion) = (objects.Select(stored => stored.Name), new S3Deletion(_requests));
        if (await Versions.AreKeptAsync(cancellation)) await deletion.DeleteVersionsAsync(names, cancellation);
        else await deletion.DeleteObjectsAsync(names, cancellation);
        HasBucketLock |= deletion.HasMetBucketLock;
        foreach (var name in names) Versions.Forget(name);
    }

    public Task RenewLockAsync(StoredObject stored, CancellationToken cancellation) =>
        lockFor is { } span ? ExtendLockAsync(stored, span + LockMargin, cancellation) : Task.CompletedTask;

    /// <summary>Makes the lock last at least so long from now. Does nothing at a server without versions.</summary>
    public async Task ExtendLockAsync(StoredObject stored, TimeSpan lockedFor, CancellationToken cancellation)
    {
        if (await FindVersionAsync(stored, cancellation) is { } version)
            await new S3Locks(_requests).ExtendAsync(stored.Name, version, EndOf(lockedFor), cancellation);
    }

    /// <summary>The end of the compliance lock that the server reports. Null if there is none.</summary>
    public async Task<DateTimeOffset?> ReadLockAsync(StoredObject stored, CancellationToken cancellation)
    {
        if (await FindVersionAsync(stored, cancellation) is not { } version) return null;
        var found = await new S3Locks(_requests).ReadAsync(stored.Name, version, cancellation);
        return found?.Mode == ObjectLockRetentionMode.Compliance ? found.RetainUntilDate?.ToUniversalTime() : null;
    }

    public void Dispose() => _requests.Dispose();

    // In whole seconds, because servers differ in what they keep of the rest.
    private DateTime EndOf(TimeSpan lockedFor) =>
        DateTimeOffset.FromUnixTimeSeconds((time.GetUtcNow() + lockedFor).ToUnixTimeSeconds() + 1).UtcDateTime;

    private async Task<string?> FindVersionAsync(StoredObject stored, CancellationToken cancellation) =>
        await Versions.AreKeptAsync(cancellation) ? stored.Version ?? await Versions.FindFirstAsync(stored.Name, cancellation) : null;

    private async Task<ArraySegment<byte>?> ReadFirstVersionAsync(string name, WantedRange wanted, CancellationToken cancellation)
    {
        if (!await Versions.AreKeptAsync(cancellation)) return await ReadAsync(null);
        if (Versions.Recall(name) is { } known && await ReadAsync(known) is { } content) return content;
        return await Versions.FindFirstAsync(name, cancellation) is { } first ? await ReadAsync(first) : default(ArraySegment<byte>?);

        Task<ArraySegment<byte>?> ReadAsync(string? version) => _requests.SendAsync(
            "read objects", client => ReadRangeAsync(client, name, version, wanted, cancellation), cancellation);
    }

    private async Task<ArraySegment<byte>?> ReadRangeAsync(
        IAmazonS3 client, string name, string? version, WantedRange wanted, CancellationToken cancellation)
    {
        var (offset, lengthMax, buffer) = wanted;

        // HTTP has no empty range.
        var range = new ByteRange(offset, (long)offset + Math.Max(lengthMax, 1) - 1);
        var request = new GetObjectRequest { BucketName = place.Bucket, Key = place.Prefix + name, VersionId = version, ByteRange = range };
        try
        {
            using var response = await client.GetObjectAsync(request, cancellation);
            Versions.NoteAnswer(response.VersionId);
            if (offset > 0 && response.ContentRange?.StartsWith($"bytes {offset}-", StringComparison.Ordinal) != true)
                throw new BackupException(BackupFault.Refused, $"{_requests.Failures.Server} cannot read a part of an object");
            using var watchdog = new S3Watchdog(time, cancellation);
            if (buffer is null) return await watchdog.ReadAsync(response.ResponseStream, response.ContentLength, lengthMax);
            using var into = new MemoryStream(buffer);
            await watchdog.CopyAsync(response.ResponseStream, into, lengthMax);
            return new ArraySegment<byte>(buffer, 0, (int)into.Position);
        }
        catch (AmazonS3Exception answer) when (answer.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return ArraySegment<byte>.Empty;
        }
        catch (AmazonS3Exception answer) when (S3Failures.IsGone(answer.ErrorCode))
        {
            return null;
        }
    }

    /// <param name="Buffer">Null for a new array that the content fills.</param>
    private readonly record struct WantedRange(int Offset, int LengthMax, byte[]? Buffer);
}
