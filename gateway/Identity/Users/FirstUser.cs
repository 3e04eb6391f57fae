using System.Security.Cryptography;

namespace Gateway.Identity.Users;

/// <summary>Creates the user of the first start of <c>nasgate up</c>, so that a share can be mounted at once.</summary>
internal static class FirstUser
{
    public const string Name = "nas";

    /// <summary>32 letters that cannot be confused with each other. Each stands for five random bits.</summary>
    private const string Letters = "abcdefghjkmnpqrstuvwxyz023456789";

    private const int PartLetters = 5;
    private const int Parts = 4;

    /// <summary>Creates the user and returns the password, or null if there has been a user before.</summary>
    /// <param name="uid">
    /// The owner of the first volume, so that the user owns the same files over all protocols. Not used if it is 0.
    /// </param>
    public static async Task<string?> TryMakeAsync(UserDirectory users, uint uid, CancellationToken cancellation)
    {
        if (await users.IsFoundedAsync(cancellation)) return null;

        // A hundred random bits. The dots occur in no base64 alphabet. Without them rclone could take the password for one that it
        // has obscured itself.
        var parts = Enumerable.Range(0, Parts).Select(_ => RandomNumberGenerator.GetString(Letters, PartLetters));
        var password = string.Join('.', parts);
        await users.AddAsync(new NewUser(Name, password) { Uid = uid == 0 ? null : uid }, cancellation);
        return password;
    }
}
