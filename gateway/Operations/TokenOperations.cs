using Gateway.Users;

namespace Gateway.Operations;

internal sealed record NewToken(string Name, Role Role, int Days = 90);
