using System.Text;
using Gateway.Assertions;

namespace Gateway.Tests.Model;

internal enum Violation
{
    /// <summary>The present is read or changed against the rules, or not although they allow it.</summary>
    Permission,

    /// <summary>After a change, or a refusal, the volume is not what it should be.</summary>
    Tree,
    HistoryOpen,
    HistoryClosed,
    HistoryContent,
    RestoreRefused,
    RestoreContent,
    RestoreIdentity,
    Quota,
    Export,
    FreeSpace,
    Clock,

    /// <summary>A session keeps what its user has lost.</summary>
    Session,
    GuestHistory,

    /// <summary>A change removes a list without saying so before.</summary>
    Unannounced,

    /// <summary>A request of the administrator has failed.</summary>
    Refused,

    /// <summary>A step ended in an exception, so the run could not go on.</summary>
    Aborted,
}

/// <summary>The steps of a run and its violations. A run goes on after one, so that one kind does not hide the others.</summary>
internal sealed class Report(int seed)
{
    private readonly List<string> _lines = [];
    private readonly List<(Violation Kind, string Text)> _violations = [];
    private int _steps;

    public bool IsClean => _violations.Count == 0;

    public void Step(string text)
    {
        HangLimitAttribute.NoteProgress();
        _lines.Add($"{++_steps,4} {text}");
    }

    public void Note(string text) => _lines.Add($"       {text}");

    public void Add(Violation kind, string text)
    {
        _violations.Add((kind, $"after step {_steps}: {text}"));
        Note($"{kind}! {text}");
    }

    public override string ToString()
    {
        var text = new StringBuilder();
        foreach (var kind in _violations.GroupBy(one => one.Kind))
            text.AppendLine($"seed {seed}: {kind.Key}, {kind.Count()} times, first {kind.First().Text}");
        return text.AppendLine($"The steps of MODEL_SEEDS={seed}:").AppendJoin('\n', _lines).ToString();
    }
}
