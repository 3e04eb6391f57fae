namespace Gateway.Identity.Users;

/// <summary>A refused change of users or groups, such as a second user of the same name.</summary>
internal sealed class UserException(ErrorCode code, string message) : OperationException(code, message);
