namespace Gateway.FileSystem.Notices;

/// <summary>Receives the changes of a tree, from all protocols.</summary>
public abstract class TreeListener
{
    /// <summary>False while no notifications are wanted. Changes are then not even described.</summary>
    public abstract bool IsListening { get; }

    /// <summary>
    /// Called once a change is durable, or visible without being durable (unstable writes). Changes arrive one at a time, in the order in
    /// which they were made. Must not block or throw.
    /// </summary>
    public abstract void OnChange(TreeChange change);
}
