using System.Globalization;
using System.Text.Json.Serialization;
using Gateway.Replication.Coding;

namespace Gateway.Replication.Trays;

/// <summary>How content survives the loss of nodes: as copies, or cut into k data and m parity pieces (layout.md).</summary>
/// <param name="DataColumns">k; 1 for copies.</param>
/// <param name="Spares">m: the number of nodes that may be lost.</param>
public readonly record struct Protection(int DataColumns, int Spares)
{
    public const int CopiesMax = ReedSolomon.ParityColumnsMax + 1;

    /// <summary>What <see cref="TryParse"/> accepts, for messages.</summary>
    public const string Syntax = "a number of copies from 1 to 5, or k+m such as 4+2, with m from 1 to 4 and k+m up to 12";

    [JsonIgnore]
    public bool IsCoded => DataColumns > 1;

    /// <summary>The number of nodes that store a tray.</summary>
    [JsonIgnore]
    public int Width => DataColumns + Spares;

    /// <summary>The copies that survive as many losses. Content has them until it is cold.</summary>
    [JsonIgnore]
    public Protection AsCopies => this with { DataColumns = 1 };

    [JsonIgnore]
    public bool IsValid => DataColumns >= 1 && Spares >= (IsCoded ? 1 : 0) && Spares <= ReedSolomon.ParityColumnsMax
        && DataColumns <= ReedSolomon.ColumnsMax - Spares;

    public static Protection Copies(int count) => new(1, count - 1);

    /// <summary>W: new content is to survive as many losses as a journal with these voters, as far as the protection goes.</summary>
    public int CopiesNeeded(int voters) => 1 + Math.Min(Spares, (voters - 1) / 2);

    public static bool TryParse(string text, out Protection protection)
    {
        var numbers = Array.ConvertAll(
            text.Split('+'), part => int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1);
        protection = numbers switch
        {
            [var copies] => Copies(copies),
            [> 1 and var data, var parity] => new Protection(data, parity),
            _ => default,
        };
        return protection.IsValid;
    }

    public override string ToString() => IsCoded ? $"{DataColumns}+{Spares}" : $"{Width}";
}
