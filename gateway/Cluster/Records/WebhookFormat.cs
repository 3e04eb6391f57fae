using System.Text.Json.Serialization;

namespace Gateway.Cluster.Records;

/// <summary>The body that a webhook gets.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<WebhookFormat>))]
internal enum WebhookFormat
{
    /// <summary>All fields of the alert. Slack and servers that imitate it show <c>text</c> and ignore the others.</summary>
    [JsonStringEnumMemberName("json")]
    Json,

    /// <summary>The same with an Adaptive Card, for a workflow of Microsoft Teams.</summary>
    [JsonStringEnumMemberName("teams")]
    Teams,

    [JsonStringEnumMemberName("discord")]
    Discord,

    /// <summary>Only <c>text</c>: Google Chat refuses fields that it does not know.</summary>
    [JsonStringEnumMemberName("google")]
    Google,
}
