using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Files;

/// <summary>The routes for large directories, whole trees and long uploads.</summary>
internal static class BrowsingRoutes
{
    private const string Upload = "volumes/{volume}/uploads/{upload}?path&size";

    public static IEnumerable<Route> All =>
    [
        new Route(
            "GET volumes/{volume}/entries?path&at&find&below&directories&sort&descending&cursor&limit", Role.Viewer, "file find",
            "List a directory in order, or search it by name").Answers(SortedListing.ListAsync),
        new Route("GET volumes/{volume}/usage?path&at&limit", Role.Viewer, "file usage", "Find what takes the space in a directory")
            .Answers(SpaceCount.CountAsync),
        new Route("POST volumes/{volume}/selections?path&at", Role.Viewer, "", "Choose entries of a directory for one archive")
        {
            BodyBytesMax = Selections.BodyBytesMax,
        }.Answers<SelectedNames, Selection>(ArchiveDownload.SelectAsync),
        new Route("GET volumes/{volume}/archive?path&at&selection&ticket", Role.Viewer, "file get", "Download a directory as a ZIP file")
        {
            Answer = typeof(Stream),
        }.Does(ArchiveDownload.RunAsync),
        new Route($"GET {Upload}&replace", Role.Operator, "file put", "Ask where an upload begins or resumes")
            .Answers(ResumableUpload.ShowAsync),
        new Route($"PUT {Upload}&replace&offset", Role.Operator, "file put", "Send a piece of an upload. The last one completes the file")
        {
            Body = typeof(Stream),
        }.Answers(ResumableUpload.SendAsync),
        new Route($"DELETE {Upload}", Role.Operator, "", "Cancel an upload").Does(ResumableUpload.CancelAsync),
    ];
}
