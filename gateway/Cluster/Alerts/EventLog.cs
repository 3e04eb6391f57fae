using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Alerts;

/// <param name="Text">What happened.</param>
internal sealed record GatewayEvent(DateTimeOffset Time, string Gateway, Severity Severity, string Text);

internal sealed record StoredEvent(DateTimeOffset Time, string Gateway, Severity Severity, string Text, NamedPath? About = null);

/// <summary>The last thousand events of a gateway. Any thread may add and read, one saves.</summary>
internal sealed partial class EventLog(string file, string gateway, TimeProvider time, ILogger logger)
{
    public const int EventsMax = 1000;

    private ImmutableArray<StoredEvent> _events = Load(file, logger);
    private volatile bool _isChanged;

    /// <summary>The newest first.</summary>
    public IReadOnlyList<StoredEvent> Events => _events;

    public void Add(Severity severity, string text, NamedPath? about = null)
    {
        var added = new StoredEvent(time.GetUtcNow(), gateway, severity, text, about);
        ImmutableInterlocked.Update(ref _events, events => [added, .. events.Take(EventsMax - 1)]);
        _isChanged = true;
    }

    public void Save()
    {
        if (!_isChanged) return;

        _isChanged = false;
        try
        {
            File.WriteAllBytes(file + ".new", JsonSerializer.SerializeToUtf8Bytes([.. _events], EventJson.Default.StoredEventArray));
            File.Move(file + ".new", file, overwrite: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotKept(logger, file, error.Message);
        }
    }

    private static ImmutableArray<StoredEvent> Load(string file, ILogger logger)
    {
        try
        {
            return File.Exists(file)
                ? [.. JsonSerializer.Deserialize(File.ReadAllBytes(file), EventJson.Default.StoredEventArray) ?? []]
                : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            LogNotKept(logger, file, error.Message);
            return [];
        }
    }

    [LoggerMessage(220, LogLevel.Warning, "Cannot use the event log {File}; events will not survive a restart: {Cause}")]
    private static partial void LogNotKept(ILogger logger, string file, string cause);
}

[JsonSerializable(typeof(StoredEvent[]))]
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
internal sealed partial class EventJson : JsonSerializerContext;
