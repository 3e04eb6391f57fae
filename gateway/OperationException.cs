namespace Gateway;

/// <summary>An administrative operation failed for an expected reason.</summary>
/// <param name="message">One line for the administrator.</param>
/// <param name="hint">What to do next; null if there is no advice.</param>
internal class OperationException(ErrorCode code, string message, string? hint = null) : Exception(message)
{
    public ErrorCode Code => code;

    public string? Hint => hint;

    /// <param name="kind">"volume", "user" or the like.</param>
    public static OperationException NotFound(string kind, string name, string? hint = null) =>
        new(ErrorCode.NotFound, $"{kind} '{name}' does not exist", hint);

    /// <inheritdoc cref="NotFound"/>
    public static OperationException AlreadyExists(string kind, string name, string? hint = null) =>
        new(ErrorCode.AlreadyExists, $"{kind} '{name}' already exists", hint);

    /// <param name="things">"volumes", "users" or the like.</param>
    public static OperationException LimitExceeded(int max, string things) =>
        new(ErrorCode.LimitExceeded, $"the limit of {max} {things} is reached");

    public static OperationException Invalid(string message) => new(ErrorCode.Invalid, message);

    public static OperationException Conflict(string message, string? hint = null) => new(ErrorCode.Conflict, message, hint);
}
