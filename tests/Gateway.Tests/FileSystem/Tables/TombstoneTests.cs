using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Tables;

internal sealed class TombstoneTests
{
    [Test]
    public void A_row_that_is_shorter_than_its_lengths_say_is_malformed([Values(13, 14, 15)] int length)
    {
        var row = new byte[20];
        (row[0], row[length]) = (1, 5);
        Assert.That(() => _ = new Tombstone(row).Gone, Throws.TypeOf<InvalidDataException>());
    }
}
