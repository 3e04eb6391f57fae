using Gateway.FileSystem;

namespace Gateway.Identity.Users;

/// <summary>The form in which the names of users and shares are stored and compared.</summary>
internal static class ComposedLetters
{
    /// <summary>Composes the common alphabets only. More would change the form of names that are stored already.</summary>
    public static string Compose(string text) => Composition.Compose(text, isComplete: false);
}
