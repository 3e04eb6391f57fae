using System.Buffers;

namespace Gateway.Smb.Names;

/// <summary>
/// A search pattern as FsRtlIsNameInExpression reads it (MS-FSA 2.1.4.4): <c>*</c>, <c>?</c>, DOS_STAR <c>&lt;</c>, DOS_QM <c>&gt;</c> and
/// DOS_DOT <c>"</c>. Matching is case-insensitive.
/// </summary>
/// <remarks>
/// All reachable positions in the pattern are tracked at once, so a match takes time proportional to pattern length times name length,
/// whatever the client sends.
/// </remarks>
internal sealed class WildcardPattern
{
    /// <summary>That of a name (MS-FSA 2.1.5.6.3, MS-FSCC 2.1.5.2).</summary>
    public const int CharsMax = 255;

    private const char Star = '*';
    private const char QuestionMark = '?';
    private const char DosStar = '<';
    private const char DosQuestionMark = '>';
    private const char DosDot = '"';

    private static readonly SearchValues<char> Wildcards = SearchValues.Create("*?<>\"");

    private readonly string _pattern;
    private readonly bool _isLiteral;

    /// <param name="pattern">At most <see cref="CharsMax"/> characters.</param>
    public WildcardPattern(ReadOnlySpan<char> pattern)
    {
        _pattern = Simplify(pattern);
        IsEverything = _pattern is "*" || pattern is "*.*";
        _isLiteral = !HasWildcards(pattern);
    }

    /// <summary>The pattern is <c>*</c>, or <c>*.*</c>, which matches names without a dot too.</summary>
    public bool IsEverything { get; }

    public static bool HasWildcards(ReadOnlySpan<char> text) => text.ContainsAny(Wildcards);

    public bool IsMatch(ReadOnlySpan<char> name)
    {
        if (IsEverything)
            return true;
        if (_isLiteral)
            return name.Length == _pattern.Length && StartsWithPattern(name);
        var places = _pattern.Length + 1;
        return Follow(name, stackalloc bool[places], stackalloc bool[places]);
    }

    /// <summary>Upper case, and without the stars that add nothing to an adjacent <c>*</c>.</summary>
    private static string Simplify(ReadOnlySpan<char> pattern)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(pattern.Length, CharsMax);
        Span<char> kept = stackalloc char[CharsMax];
        var length = 0;
        foreach (var unit in pattern)
        {
            if (unit == Star) length = kept[..length].TrimEnd([Star, DosStar]).Length;
            if (unit != DosStar || length == 0 || kept[length - 1] != Star) kept[length++] = char.ToUpperInvariant(unit);
        }

        return new string(kept[..length]);
    }

    private bool StartsWithPattern(ReadOnlySpan<char> name)
    {
        for (var index = 0; index < name.Length; index++)
        {
            if (char.ToUpperInvariant(name[index]) != _pattern[index])
                return false;
        }

        return true;
    }

    private bool Follow(ReadOnlySpan<char> name, Span<bool> reached, Span<bool> next)
    {
        reached.Clear();
        reached[0] = true;
        var lastDot = name.LastIndexOf('.');
        for (var index = 0; index < name.Length; index++)
        {
            var unit = char.ToUpperInvariant(name[index]);
            Skip(reached, unit);
            next.Clear();
            if (!Step(reached, next, unit, index == lastDot))
                return false;
            var free = reached;
            reached = next;
            next = free;
        }

        Skip(reached, '\0', atEnd: true);
        return reached[^1];
    }

    /// <summary>Skips every wildcard that can match nothing before this character, or at the end.</summary>
    private void Skip(Span<bool> reached, char unit, bool atEnd = false)
    {
        for (var place = 0; place < _pattern.Length; place++)
        {
            if (!reached[place])
                continue;
            reached[place + 1] |= _pattern[place] switch
            {
                Star or DosStar => true,
                DosQuestionMark => atEnd || unit == '.',
                DosDot => atEnd,
                _ => false,
            };
        }
    }

    private bool Step(ReadOnlySpan<bool> reached, Span<bool> next, char unit, bool isLastDot)
    {
        var isAlive = false;
        for (var place = 0; place < _pattern.Length; place++)
        {
            if (!reached[place])
                continue;
            var expected = _pattern[place];
            var stays = expected == Star || (expected == DosStar && !isLastDot);
            var advances = expected switch
            {
                QuestionMark => true,
                DosQuestionMark => unit != '.',
                DosDot => unit == '.',
                Star => false,
                DosStar => isLastDot,
                _ => expected == unit,
            };
            next[place] |= stays;
            next[place + 1] |= advances;
            isAlive |= stays || advances;
        }

        return isAlive;
    }
}
