using System.Text.Json;
using k8s;
using k8s.Autorest;

namespace Gateway.Kubernetes.Services;

/// <summary>Connects a pod to the API server of its cluster.</summary>
internal static class KubernetesApi
{
    /// <summary>The machine that has died may have had an API server too, so a silent connection is given up soon.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(3);

    /// <summary>The namespace of this pod. Only after <see cref="Connect"/>.</summary>
    public static string OwnNamespace => KubernetesClientConfiguration.InClusterConfig().Namespace;

    /// <exception cref="StartException">The process is not in a pod with a service account.</exception>
    public static IKubernetes Connect()
    {
        if (!KubernetesClientConfiguration.IsInCluster())
            throw new StartException("cannot find the Kubernetes API: this must run in a pod that has the token of a service account");

        var configuration = KubernetesClientConfiguration.InClusterConfig();
        configuration.HttpClientTimeout = TimeSpan.FromSeconds(30);
        configuration.FirstMessageHandlerSetup = handler =>
        {
            handler.ConnectTimeout = handler.KeepAlivePingDelay = handler.KeepAlivePingTimeout = SilenceMax;
            handler.UseProxy = false;
        };
        return new k8s.Kubernetes(configuration);
    }

    /// <summary>Whether a call has failed because of the network or the server.</summary>
    public static bool IsFailure(Exception error) =>
        error is HttpOperationException or KubernetesException or HttpRequestException or IOException or JsonException
            or OperationCanceledException;
}
