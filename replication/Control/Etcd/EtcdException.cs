using Google.Protobuf;
using Grpc.Core;

namespace Gateway.Replication.Control.Etcd;

/// <summary>A member of etcd refused a request or did not answer it.</summary>
/// <param name="status">
/// How the call ended. It has an exception when the call failed on this side, and none when the server sent the status.
/// </param>
internal sealed class EtcdException(Status status) : Exception(Describe(status), status.DebugException)
{
    // The messages are those of etcd, api/v3rpc/rpctypes/error.go.
    private const string OldAuthRevision = "revision of auth store is old";
    private const string NoUser = "etcdserver: user name is empty";
    private const string NoSpace = "etcdserver: mvcc: database space exceeded";

    /// <summary>Grpc.Net.Client reports an answer this way, with a status by which etcd also refuses requests.</summary>
    private const string AnswerTooLong = "Received message exceeds the maximum configured message size.";

    /// <summary>Errors that a member returns before it looks at the request.</summary>
    private static readonly string[] NotExecuted =
    [
        "etcdserver: no leader", "etcdserver: too many requests", "etcdserver: rpc not supported for learner",
    ];

    /// <summary>True when it is certain that the request had no effect.</summary>
    public bool WasNotExecuted { get; init; } = HadNoConnection(status.DebugException) || NotExecuted.Contains(status.Detail);

    /// <summary>True when the member has not answered in time.</summary>
    public bool IsTimeout => status.StatusCode == StatusCode.DeadlineExceeded;

    /// <summary>True while etcd has the alarm NOSPACE. The request that raised the alarm may have had its effect.</summary>
    public bool IsFull => Message == NoSpace;

    /// <summary>True when the revision that the request names has been compacted away.</summary>
    public bool IsCompacted => Message == "etcdserver: mvcc: required revision has been compacted";

    /// <summary>True when the lease that the request names has expired or was revoked.</summary>
    public bool IsLeaseGone => Message == "etcdserver: requested lease not found";

    /// <summary>True when the token is no longer valid. The request had no effect.</summary>
    public bool IsTokenRefused =>
        status.StatusCode == StatusCode.Unauthenticated
        || Message == NoUser
        || Message.Contains(OldAuthRevision, StringComparison.Ordinal);

    /// <summary>True when another member may succeed. Otherwise all members would give the same answer.</summary>
    public bool IsOfMember =>
        status.DebugException is not null
        || status.StatusCode
            is StatusCode.Unavailable
            or StatusCode.DeadlineExceeded
            or StatusCode.Cancelled
            or StatusCode.Internal
            or StatusCode.Unknown
            or StatusCode.Unimplemented
        || Message == AnswerTooLong
        || NotExecuted.Contains(Message);

    // HttpClient reports these errors only before there is a connection.
    private static bool HadNoConnection(Exception? cause) => IsConnectTimeout(cause) || cause is HttpRequestException
    {
        HttpRequestError: HttpRequestError.NameResolutionError
            or HttpRequestError.ConnectionError
            or HttpRequestError.SecureConnectionError
            or HttpRequestError.VersionNegotiationError
    };

    // HttpClient reports a connect timeout as a cancellation, which the libraries wrap in others. They use no other time limit.
    private static bool IsConnectTimeout(Exception? cause)
    {
        while (cause is OperationCanceledException) cause = cause.InnerException;
        return cause is TimeoutException;
    }

    private static string Describe(Status status) => status.DebugException switch
    {
        null => status.Detail.Length > 0 ? status.Detail : status.StatusCode.ToString(),
        var cause when IsConnectTimeout(cause) => "connection timed out",
        InvalidProtocolBufferException malformed => $"the server is not etcd: {malformed.Message}",

        // Its own message only refers to the inner exception.
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } tls => tls.GetBaseException().Message,
        var cause => cause.Message,
    };
}
