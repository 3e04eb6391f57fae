using System.Text.Json;
using System.Text.Json.Serialization;

namespace Gateway.Identity.Users;

[JsonSerializable(typeof(UserList))]
[JsonSerializable(typeof(RetiredIds))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
internal sealed partial class UserJson : JsonSerializerContext
{
    public static string Write(IEnumerable<UserRecord> users) =>
        JsonSerializer.Serialize(new UserList([.. users.OrderBy(user => user.Uid)]), Default.UserList);
}
