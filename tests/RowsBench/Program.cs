using System.Globalization;
using Gateway.RowsBench;

// dotnet run -c Release --project tests/RowsBench -- WHAT
//
// rows [count]              apply, get, scan of the LMDB rows, and what the last rows cost against the first
// store [count]             mutations through the sequencer over a journal that commits a millisecond later
// links [MiB]               slices over a link to a node, in clear and over TLS, by turns
// slices [count]            what the rows of live slices cost
// volume                    commits, slice writes and slice reads on three nodes, on the disk of TMPDIR
// reads                     reads confirmed by a majority beside reads under the owner lease
// coding [KiB]              erasure coding of columns of that size, beside libisal2
// scale ...                 the steps of `./bench scale`
if (args is ["scale", .. var step]) return await ScaleStep.RunAsync(step);

var what = args.Length > 0 ? args[0] : "all";
var count = args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : 1_000_000;
if (what == "coding") return CodingRates.Run((args.Length > 1 ? count : 256) << 10) ? 0 : 1;

var directory = Directory.CreateTempSubdirectory("rowsbench-").FullName;
try
{
    if (what is "rows" or "all") RowRates.Run(directory, count);
    if (what is "store" or "all") await StoreRates.RunAsync(directory, count);
    if (what is "links" or "all") await LinkRates.RunAsync(args.Length > 1 ? count : 2048);
    if (what is "slices" or "all") RowRates.RunSlices(directory, count);
    if (what is "volume" or "all") await VolumeRates.RunAsync(directory);
    if (what is "reads" or "all") await VolumeRates.RunReadsAsync(directory);
    return 0;
}
finally
{
    Directory.Delete(directory, recursive: true);
}
