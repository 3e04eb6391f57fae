using System.Text;
using System.Text.Unicode;

namespace Gateway.FileSystem.Names;

/// <summary>Finds names that have decomposed letters by their composed form, without regard to case (ADR 10).</summary>
internal sealed class ComposedNameIndex() : NameIndex(NamesMax)
{
    protected override uint? NumberOfSpelling(ReadOnlySpan<byte> spelling) => IsText(spelling) ? HashOf(Compose(spelling)) : null;

    protected override uint? NumberOfName(ReadOnlySpan<byte> name) =>
        IsText(name) && Compose(name) is var composed && composed.Length != Encoding.UTF8.GetCharCount(name) ? HashOf(composed) : null;

    protected override bool IsSpellingOf(ReadOnlySpan<byte> spelling, ReadOnlySpan<byte> name) =>
        Compose(spelling).Select(CaseFolding.Fold).SequenceEqual(Compose(name).Select(CaseFolding.Fold));

    /// <summary>ASCII has only one form, so most lookups never read the directory.</summary>
    private static bool IsText(ReadOnlySpan<byte> name) => !Ascii.IsValid(name) && Utf8.IsValid(name);

    private static string Compose(ReadOnlySpan<byte> name) => Composition.Compose(Encoding.UTF8.GetString(name), isComplete: true);

    private static uint HashOf(string composed)
    {
        var hash = new HashCode();
        foreach (var unit in composed) hash.Add(CaseFolding.Fold(unit));
        return unchecked((uint)hash.ToHashCode());
    }
}
