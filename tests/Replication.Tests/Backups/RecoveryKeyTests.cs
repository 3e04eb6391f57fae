using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

public sealed class RecoveryKeyTests
{
    private static readonly string Text = BackedUpVolume.Key.Reveal();

    [Test]
    public void A_key_is_twelve_groups_and_only_shown_on_request()
    {
        var key = RecoveryKey.Create();
        Assert.That(key.Reveal(), Does.Match("^[0-9A-F]{6}(-[0-9A-F]{6}){11}$").And.Not.EqualTo(RecoveryKey.Create().Reveal()));
        Assert.That(RecoveryKey.Parse(key.Reveal()).Derive("a"), Is.EqualTo(key.Derive("a")));
        Assert.That(key.Derive("a"), Is.Not.EqualTo(key.Derive("b")));
        Assert.That($"{key}", Does.Not.Contain(key.Reveal()[..6]));
    }

    [TestCase(0xFEFF, TestName = "A_byte_order_mark_is_ignored")]
    [TestCase(0x200B, TestName = "A_space_without_width_is_ignored")]
    [TestCase(0xAD, TestName = "A_soft_hyphen_is_ignored")]
    [TestCase(0xA0, TestName = "A_space_that_does_not_break_is_ignored")]
    [TestCase(0x2011, TestName = "A_hyphen_that_does_not_break_is_ignored")]
    [TestCase(0x2013, TestName = "A_dash_is_ignored")]
    public void What_editors_add_is_ignored(int letter) =>
        Assert.That(RecoveryKey.Parse((char)letter + Text.Replace('-', (char)letter)).Reveal(), Is.EqualTo(Text));

    [Test]
    public void It_may_be_pasted_or_typed_in_many_forms()
    {
        string[] forms =
        [
            $"{Text}\r\n", $"  {Text}\t\n\n", Text.ToLowerInvariant(), Text.Replace("-", ""), Text.Replace('-', ' '), Text.Replace("-", "-\r\n"),
            Text.Replace('0', 'O').Replace('1', 'I'), Text.Replace('0', 'o').Replace('1', 'l'), $"\"{Text}\"", $"'{Text}'", $"`{Text}`",
        ];
        Assert.That(forms.Select(form => RecoveryKey.Parse(form).Reveal()), Is.All.EqualTo(Text));
    }

    [Test]
    public void Every_wrong_digit_and_every_swap_is_a_typing_error()
    {
        var digits = Text.Replace("-", "");
        var wrong = from at in Enumerable.Range(0, digits.Length) from digit in "0123456789ABCDEF" select digits.Remove(at, 1).Insert(at, $"{digit}");
        var swapped = Enumerable.Range(0, digits.Length - 1).Select(at => digits.Remove(at, 1).Insert(at + 1, $"{digits[at]}"));
        foreach (var text in wrong.Concat(swapped).Where(text => text != digits)) Assert.That(Refusal(text), Does.Contain("typing error"));
    }

    [Test]
    public void Other_text_is_not_a_key_and_is_not_repeated()
    {
        string[] texts = ["", "\n", Text[..^1], Text[7..], Text + "0", Text + Text, "G" + Text[1..], "\ud800" + Text, new string('A', 100_000)];
        Assert.That(texts.Select(Refusal), Is.All.StartsWith("this is not a recovery key").And.All.Not.Contains(Text[7..13]));
    }

    private static string Refusal(string text)
    {
        var error = Assert.Throws<BackupException>(() => RecoveryKey.Parse(text));
        Assert.That(error.Fault, Is.EqualTo(BackupFault.WrongKey));
        return error.Message;
    }
}
