using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Csi;

/// <summary>Logs each call with its result and the name or id that it is about. Other fields may hold secrets.</summary>
internal sealed class CallLog(ILogger<CallLog> logger) : Interceptor
{
    private const int SubjectLengthMax = 200;

    private static readonly string[] SubjectFields = ["name", "volume_id", "snapshot_id"];

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        var (method, subject) = (Path.GetFileName(context.Method), SubjectOf((IMessage)request));
        try
        {
            var response = await continuation(request, context);

            // Kubernetes polls the calls that only read.
            var level = subject.Length == 0 || method.Contains("Get", StringComparison.Ordinal) ? LogLevel.Debug : LogLevel.Information;
            Log.Answered(logger, level, method, subject);
            return response;
        }
        catch (RpcException error)
        {
            Log.Refused(logger, method, subject, error.StatusCode, PlainText.Of(error.Status.Detail));
            throw;
        }
    }

    private static string SubjectOf(IMessage request)
    {
        var field = SubjectFields.Select(request.Descriptor.FindFieldByName).FirstOrDefault(field => field is not null);
        return field?.Accessor.GetValue(request) is string text ? PlainText.Of(text[..Math.Min(text.Length, SubjectLengthMax)]) : "";
    }
}
