using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Gateway.Cluster.Records;
using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;

namespace Gateway.Cluster.Machines;

/// <summary>The directory <c>machine</c> in the data directory of a member. Only its owner can enter it.</summary>
/// <param name="data">The data directory.</param>
internal sealed class MachineDirectory(string data)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public string DataDirectory => data;

    public string Root { get; } = Path.Combine(data, "machine");

    /// <summary>The data directory belongs to a member from the moment at which this file exists.</summary>
    public string IdentityFile => Path.Combine(Root, "machine.json");

    public bool IsMember => File.Exists(IdentityFile);

    /// <summary>The certificate of the cluster's authority.</summary>
    public string AuthorityFile => Path.Combine(Root, "authority.crt");

    /// <summary>The one private key of this machine. All its certificates are for this key, and it never changes.</summary>
    public string KeyFile => Path.Combine(Root, "machine.key");

    /// <summary>For etcd and the join port: valid for server and client, and names the machine's address.</summary>
    public string CertificateFile => Path.Combine(Root, "machine.crt");

    /// <summary>The certificates of removed machines: a certificate revocation list in DER. It always exists.</summary>
    public string RevocationFile => Path.Combine(Root, "revoked.crl");

    /// <summary>Everything that belongs to the managed etcd.</summary>
    public string EtcdDirectory => Path.Combine(Root, "etcd");

    /// <summary>The daily exports of the control plane.</summary>
    public string ExportDirectory => Path.Combine(Root, "exports");

    /// <summary>Exists while <c>join</c> has changed the cluster, or may have, and has not finished.</summary>
    public string JoiningFile => Path.Combine(Root, "joining");

    /// <summary>Exists from a request for another address until it is known which address the cluster has recorded.</summary>
    public string MovingFile => Path.Combine(Root, "moving");

    public bool IsMoving => File.Exists(MovingFile);

    /// <summary>Exists after the machine has learned that it was removed from its cluster.</summary>
    public string RemovedFile => Path.Combine(Root, "removed");

    /// <summary>The directory of one of the machine's nodes. It has the name that <c>up</c> gives it.</summary>
    public string DirectoryOf(MachineNode node) => Path.Combine(data, MachineNode.NameOf(node.Slot));

    /// <summary>Returns null if the data directory does not belong to a member.</summary>
    /// <exception cref="StartException">The file is damaged or cannot be read.</exception>
    public MachineIdentity? ReadIdentity()
    {
        if (!IsMember) return null;
        try
        {
            var identity = JsonSerializer.Deserialize(ReadJson(IdentityFile), MachineJson.Default.MachineIdentity);
            return identity?.Format == MachineIdentity.FormatNow
                ? identity
                : throw new StartException($"{IdentityFile} has a format that this version of nasgate does not support");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new StartException($"{IdentityFile} cannot be read: {error.Message}", error);
        }
    }

    /// <inheritdoc cref="Replace(string, string)" path="/exception"/>
    public void WriteIdentity(MachineIdentity identity) => WriteJson(IdentityFile, identity, MachineJson.Default.MachineIdentity);

    /// <summary>Returns the text of a file that <see cref="WriteJson"/> or an earlier version has written.</summary>
    /// <exception cref="StartException">It does not match its checksum.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static string ReadJson(string file)
    {
        var text = File.ReadAllText(file);
        return JsonChecksum.IsIntact(text) ? text : throw LostMachineFile.Damaged(file);
    }

    /// <summary>Writes a record with its checksum.</summary>
    /// <inheritdoc cref="Replace(string, string)" path="/exception"/>
    public void WriteJson<T>(string file, T value, JsonTypeInfo<T> type)
    {
        var json = ClusterJson.Write(value, type);
        try
        {
            Replace(file, JsonChecksum.Add(json + "\n"));
        }
        catch (IOException) when (File.Exists(file) && File.ReadAllText(file).TrimEnd() == json)
        {
            // An earlier version has written the same record. Its checksum can wait until the disk has space.
        }
    }

    /// <summary>Writes an identity whose address the cluster has too, which ends a move.</summary>
    /// <exception cref="IOException">The disk is full or broken.</exception>
    public void WriteMoved(MachineIdentity identity)
    {
        WriteIdentity(identity);
        EndMove();
    }

    /// <inheritdoc cref="WriteMoved" path="/exception"/>
    public void EndMove()
    {
        File.Delete(MovingFile);
        Sync(Root);
    }

    /// <summary>Writes a file below <see cref="Root"/> atomically and durably, with mode 0600, unless it has that text already.</summary>
    /// <exception cref="IOException">The disk is full or broken. The file is unchanged.</exception>
    public void Replace(string file, string text) => Replace(file, Encoding.UTF8.GetBytes(text));

    /// <inheritdoc cref="Replace(string, string)"/>
    public void Replace(string file, ReadOnlySpan<byte> content)
    {
        if (File.Exists(file) && content.SequenceEqual(File.ReadAllBytes(file))) return;

        var directory = Path.GetDirectoryName(file)!;
        var isNew = !Directory.Exists(directory);
        Directory.CreateDirectory(Root, OwnerOnly | UnixFileMode.UserExecute);
        Directory.CreateDirectory(directory, OwnerOnly | UnixFileMode.UserExecute);
        File.Delete(file + ".new");
        NewFile.Write(file + ".new", content, OwnerOnly);
        File.Move(file + ".new", file, overwrite: true);
        Sync(directory);
        if (isNew) Sync(Path.GetDirectoryName(directory)!);
    }

    /// <summary>Makes the entries of a directory durable.</summary>
    /// <exception cref="IOException">The disk is missing or broken.</exception>
    public static void Sync(string directory)
    {
        try
        {
            using var disk = new LinuxDisk(directory);
            disk.SyncDirectory();
        }
        catch (DiskException error)
        {
            throw new IOException(error.Message, error);
        }
    }
}
