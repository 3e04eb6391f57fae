using Gateway.Replication.Rows;

namespace Gateway.Replication.Store.History;

/// <summary>Records whether the history has given way to a shortage, so that later owners report it too.</summary>
internal sealed class MarkShortened(bool isShortened) : SystemMutation
{
    public static bool IsSet(IRowReader rows) => rows.TryGet(StoreKeys.HistoryShortened, out _);

    public override void Execute(MutationContext context)
    {
        if (isShortened) context.Put(StoreKeys.HistoryShortened, [1]);
        else context.Delete(StoreKeys.HistoryShortened);
    }
}
