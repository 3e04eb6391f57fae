using Gateway.FileSystem.Authors;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>A change of the content of a file. It records its author.</summary>
/// <param name="author">The default for work that finishes an earlier change.</param>
internal abstract class ContentMutation(ChangeAuthors authors, Author author) : Mutation
{
    public sealed override Author Author => author;

    /// <summary>The context of the present run. Null while the volume records no authors.</summary>
    protected AuthoredChange? Authored { get; private set; }

    public sealed override void Execute(MutationContext context)
    {
        Authored = authors.Change(context, author);
        Run(Authored ?? context);
        Authored?.Record();
    }

    protected abstract void Run(MutationContext context);
}
