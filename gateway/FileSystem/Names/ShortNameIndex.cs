namespace Gateway.FileSystem.Names;

/// <summary>Finds long names by their short names.</summary>
internal sealed class ShortNameIndex(int namesMax = NameIndex.NamesMax) : NameIndex(namesMax)
{
    protected override uint? NumberOfSpelling(ReadOnlySpan<byte> spelling) => ShortName.IsMade(spelling, out var number) ? number : null;

    protected override uint? NumberOfName(ReadOnlySpan<byte> name) => ShortName.IsShort(name) ? null : ShortName.NumberOf(name);

    protected override bool IsSpellingOf(ReadOnlySpan<byte> spelling, ReadOnlySpan<byte> name) => ShortName.IsOf(spelling, name);
}
