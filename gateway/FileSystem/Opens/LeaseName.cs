namespace Gateway.FileSystem.Opens;

/// <summary>
/// The name that a client has for the file of a lease (MS-SMB2 3.3.1.12, Lease.Filename). The client uses the key whenever it opens that
/// name, even after another file has got it.
/// </summary>
/// <param name="Opened">Follows renames.</param>
/// <param name="PathHash">
/// Of the path in the first request; null for a restored lease. A collision only gives an open without a lease instead of a refusal.
/// </param>
internal readonly record struct LeaseName(OpenedName Opened, int? PathHash)
{
    public static LeaseName Of(Open open, OpenRequest request) => new(open.OpenedName, HashPath(request));

    public bool Matches(OpenRequest request, Place place) =>
        PathHash == HashPath(request) || (request.Stream.IsEmpty && Opened.Place.Is(place.Directory, place.Name));

    private static int HashPath(OpenRequest request)
    {
        HashCode hash = default;
        for (var i = 0; i < request.Path.Count; i++)
        {
            hash.AddBytes(request.Path[i].Span);
            hash.Add('/');
        }

        hash.AddBytes(request.Stream.Span);
        return hash.ToHashCode();
    }
}
