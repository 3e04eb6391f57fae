# One image for all roles: `node`, `serve` and the administration commands. Needs BuildKit, which skips unused stages.
#
#   docker build -f container/Dockerfile -t nasgate .
#   docker build -f container/Dockerfile -t nasgate --build-arg PROGRAM=prebuilt .    # after: dotnet publish gateway -c Release -o artifacts/publish
#
# SDK and BASE select other build and base images. BASE needs the ASP.NET Core 11 runtime, and the packages below or apt to install them.
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0
ARG BASE=mcr.microsoft.com/dotnet/aspnet:11.0
ARG PROGRAM=build

FROM ${SDK} AS build
WORKDIR /source
COPY Directory.Build.props Directory.Packages.props global.json BannedSymbols.txt CodeMetricsConfig.txt .editorconfig ./
COPY protocol/ protocol/
COPY replication/ replication/
COPY gateway/ gateway/
COPY docs/openapi.json docs/
RUN dotnet publish gateway -c Release -o /publish -nologo

FROM scratch AS prebuilt
COPY artifacts/publish/ /publish/

FROM ${PROGRAM} AS program

FROM ${BASE}
# rpcbind and rpc.statd are for the machines that mount claims.
RUN { ldconfig -p | grep -q 'liblmdb\.so\.0' && ldconfig -p | grep -q 'libgssapi_krb5\.so\.2' && [ -x /sbin/rpc.statd ]; } \
  || { apt-get update && apt-get install -y --no-install-recommends libgssapi-krb5-2 liblmdb0 nfs-common netbase \
    && rm -rf /var/lib/apt/lists/*; }
COPY --from=program /publish/ /opt/nasgate/
COPY container/health /usr/local/bin/nasgate-health
COPY container/statd /usr/local/bin/nasgate-statd
# The user of the official .NET images, given by number so that it works on any base image. It owns the data directory.
RUN ln -s /opt/nasgate/nasgate /usr/local/bin/nasgate \
  && install -d -o 1654 -g 1654 -m 0700 /var/lib/nasgate
# No client runs as that user, so the root directories of volumes belong to uid 1000, the first user on most Linux systems.
ENV NASGATE_DATA=/var/lib/nasgate \
    NASGATE_OWNER=1000 \
    NASGATE_LOG_OUTPUT=stderr \
    NASGATE_SECRET_FILE=/run/secrets/nasgate
USER 1654:1654
VOLUME /var/lib/nasgate
# NFS (with MOUNT, NLM and NSM), SMB, portmap, node links, HTTPS, readiness, metrics.
EXPOSE 2049 445 111 7001 8443 9000 9464
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["nasgate-health"]
ENTRYPOINT ["nasgate"]
