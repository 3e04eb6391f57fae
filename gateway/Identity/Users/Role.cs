namespace Gateway.Identity.Users;

/// <summary>
/// What a user may do in the console and the API. Each role includes those before it. The list of users stores the numbers.
/// </summary>
internal enum Role
{
    None = 0,
    Viewer = 1,
    Operator = 2,
    Administrator = 3,
}
