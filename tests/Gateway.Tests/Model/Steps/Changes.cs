using Gateway.Protocol.Nfs3;
using Gateway.Tests.Model.Checks;
using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Steps;

/// <summary>Single changes of files: who may make each, and what it makes of the volume. Each returns whether it was made.</summary>
internal sealed class Changes(World world, TreeCheck check, ExportSteps exports)
{
    private int _writes;

    private Tree Present => world.Present;

    public bool Write(Access access, string path, long length)
    {
        var (content, mode, old) = (new Content(++_writes, length), world.Random.Mode(isDirectory: false), Present.Find(path));
        var (may, expected) = ((bool?)access.MayName(Present, path), Present.With(path, Made(access, mode, content)));
        if (old is not null)
        {
            var mayWrite = !access.IsReadOnly && Present.Reaches(access.Person, access.Top, path) && access.Person.May(Person.Write, old);

            // An upload is a new file that takes the name.
            if (!access.IsApi) (may, expected) = (mayWrite, Present.With(old with { Content = content }));
            else if (may != mayWrite) may = null;
        }

        var first = world.Clock.Second;
        if (!Make(access, $"writes {content} to {path}", may, expected, Send)) return false;

        var stamped = world.Gateway.Nfs.Describe(world.Gateway.Nfs.Find(path)).ModifyTime.Seconds;
        if (stamped < first || stamped > world.Clock.Second)
            world.Report.Add(Violation.Clock, $"the time of {path} is {stamped - first} s from that of the clock");
        return true;

        void Send()
        {
            if (content.IsLarge) world.Clock.TickDuring(TimeSpan.FromSeconds(1), () => access.Client.Write(path, content, mode));
            else access.Client.Write(path, content, mode);
        }
    }

    public bool MakeDirectory(Access access, string path)
    {
        var mode = world.Random.Mode(isDirectory: true);
        var expected = Present.With(path, Made(access, mode, null));
        return Make(access, $"makes {path}", access.MayName(Present, path), expected, () => access.Client.MakeDirectory(path, mode));
    }

    public bool Remove(Access access, string path)
    {
        var isDirectory = Present[path].IsDirectory;
        return Make(access, $"removes {path}", MayTake(access, path), Present.Without(path), () => access.Client.Remove(path, isDirectory));
    }

    public bool Rename(Access access, string from, string to)
    {
        bool? may = MayTake(access, from) && access.MayName(Present, to);

        // POSIX asks for the right to change the ".." of a directory, and Windows does not.
        if (may == true && Present[from].IsDirectory && from.Parent() != to.Parent() && !access.Person.May(Person.Write, Present[from]))
            may = access.Client is SmbMount ? null : false;
        var expected = Present.Moved(from, to);
        return Make(access, $"renames {from} to {to}", may, expected, () => access.Client.Rename(from, to), Crosses(from, to));
    }

    public bool Link(Access access, string from, string to)
    {
        var may = Present.Reaches(access.Person, access.Top, from) && access.MayName(Present, to);
        Action<string, string> link = access.Client is NfsMount nfs ? nfs.Link : ((SmbMount)access.Client).Link;

        // The file may count for the quota above any of its names.
        var crosses = Crosses(from, to) || world.HistoryRules.WasLinked(Present[from].Id);
        return Make(access, $"links {from} to {to}", may, Present.With(to, Present[from]), () => link(from, to), crosses);
    }

    public bool SetMode(Access access, string path, uint mode) => Make(
        access,
        $"sets the mode of {path.Shown()} to {Convert.ToString(mode, 8)}",
        !access.IsReadOnly && Present.Reaches(access.Person, access.Top, path) && access.Person.Owns(Present[path]),
        Present.With(Present[path] with { Mode = mode }),
        () => ((NfsMount)access.Client).Set(path, new Nfs3SetAttributes { Mode = mode }));

    public bool SetOwner(Access access, string path, uint uid, uint gid) => Make(
        access,
        $"gives {path} to {uid}:{gid}",
        !access.IsReadOnly && access.Person.IsRoot,
        Present.With(Present[path] with { Uid = uid, Gid = gid }),
        () => ((NfsMount)access.Client).Set(path, new Nfs3SetAttributes { UserId = uid, GroupId = gid }));

    private static Node Made(Access access, uint mode, Content? content) =>
        new(Node.New, access.Person.Uid, access.Person.Gid, access.IsNfs ? mode : Node.Inherited, content);

    private bool MayTake(Access access, string path) =>
        access.MayName(Present, path) && (access.Person.IsRoot || !world.Exported.IsWithin(path));

    private bool Crosses(string from, string to) => world.Quotas.Above(Present, from) != world.Quotas.Above(Present, to);

    /// <param name="may">Null when both answers are right.</param>
    /// <param name="crossesQuotas">The server may answer that it is another device.</param>
    private bool Make(Access access, string what, bool? may, Tree expected, Action send, bool crossesQuotas = false)
    {
        world.Report.Step($"{access} {what}");
        var refused = RefusedException.Catch(send);
        if (refused is not null) world.Report.Note(refused.Message);
        var isRight = refused?.Refusal switch
        {
            null => may != false,
            Refusal.Denied => may != true,
            Refusal.CrossDevice => crossesQuotas,
            _ => false,
        };
        if (!isRight) world.Report.Add(KindOf(access, refused), $"{access} {what}: {refused?.Message ?? "it is not refused"}");

        if (refused is not null) expected = Present;
        exports.Keep(expected, () => check.Run(expected));
        return refused is null;
    }

    private Violation KindOf(Access access, RefusedException? refused) =>
        refused is { Refusal: Refusal.Busy or Refusal.Other } && world.MayForgetTimes ? Violation.FreeSpace
        : world.ExportAccesses.Contains(access) ? Violation.Export
        : Violation.Permission;
}
