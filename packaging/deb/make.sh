# shellcheck shell=bash disable=SC2154
# Builds the Debian package. Sourced by ./pack.

make_deb() {
  local tree=$work/deb here=$root/packaging/deb architecture package libc=2.27 built_using=
  command -v dpkg-deb >/dev/null || fail "dpkg-deb is missing; ./pack tool makes the package that needs none"
  architecture=$(dpkg --print-architecture)
  package=$out/nasgate_${version}_$architecture.deb
  SOURCE_DATE_EPOCH=$(if in_git; then git -C "$source" log -1 --format=%ct; else date +%s; fi)
  export SOURCE_DATE_EPOCH
  umask 022

  publish "$tree/usr/lib/nasgate" --self-contained
  # Only for tracing with LTTng, whose library it would need.
  rm -f "$tree/usr/lib/nasgate/libcoreclrtraceptprovider.so"
  chmod 644 "$tree"/usr/lib/nasgate/*.*
  chmod 755 "$tree"/usr/lib/nasgate/{nasgate,createdump}
  mkdir -p "$tree/usr/bin"
  ln -s ../lib/nasgate/nasgate "$tree/usr/bin/nasgate"

  install -D -m 644 -t "$tree/etc/nasgate" "$here"/{gateway,node}.json
  install -D -m 644 -t "$tree/usr/share/nasgate" "$here/nasgate.json"
  install -D -m 644 -t "$tree/lib/systemd/system" "$here"/*.service
  # An older program (--ref) does not notify systemd, which would wait for it forever.
  [ -e "$tree/usr/lib/nasgate/Microsoft.Extensions.Hosting.Systemd.dll" ] ||
    sed -i 's/^Type=notify$/Type=exec/' "$tree"/lib/systemd/system/*.service
  install -D -m 644 "$root/packaging/completion.bash" "$tree/usr/share/bash-completion/completions/nasgate"
  install -D -m 644 "$here/lintian-overrides" "$tree/usr/share/lintian/overrides/nasgate"
  put_documents "$tree/usr/share/doc/nasgate"
  put_etcd
  mkdir -p "$tree/usr/share/man/man1"
  "$root/packaging/manual.sh" "$tree/usr/bin/nasgate" "$version" | gzip -9n >"$tree/usr/share/man/man1/nasgate.1.gz"

  install -D -m 755 -t "$tree/DEBIAN" "$here"/{postinst,prerm,postrm}
  install -m 644 -t "$tree/DEBIAN" "$here/conffiles"
  sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@SIZE@/$(du -sk --exclude=DEBIAN "$tree" | cut -f1)/" \
    -e "s/@LIBC@/$libc/" -e "s/@BUILT_USING@/$built_using/" -e '/^Built-Using: $/d' "$here/control" >"$tree/DEBIAN/control"
  (cd "$tree" && find usr lib -type f -exec md5sum {} +) >"$tree/DEBIAN/md5sums"
  dpkg-deb --root-owner-group --build "$tree" "$package" >/dev/null
  rm -r "$tree"
  echo "$package"
}

# The package carries the distribution's etcd, because depending on etcd-server would start a second one (ADR 34). Sets libc and built_using.
put_etcd() {
  local from=$work/etcd fields
  mkdir "$from"
  if (cd "$from" && apt-get download -qq etcd-server) >/dev/null 2>&1; then
    dpkg-deb -x "$from"/*.deb "$from"
    fields=$(dpkg-deb -f "$from"/*.deb)
  elif [ -x /usr/bin/etcd ] && fields=$(dpkg-query -s etcd-server 2>/dev/null); then
    from=
  else
    say "etcd-server is neither installed nor available to apt-get: with this package, invite and join need an etcd on PATH"
    return
  fi
  install -m 755 "$from/usr/bin/etcd" "$tree/usr/lib/nasgate/etcd"
  [ ! -e "$from/usr/share/doc/etcd-server/copyright" ] ||
    install -m 644 "$from/usr/share/doc/etcd-server/copyright" "$tree/usr/share/doc/nasgate/copyright.etcd"
  libc=$({ echo "$libc"; sed -n 's/^Depends:.*libc6 (>= \([0-9.]*\)).*/\1/p' <<<"$fields"; } | sort -V | tail -1)
  # The version in "Source", if there is one, is that of the sources.
  built_using=$(awk '/^Version:/ { version = $2 } /^Source:.*\(/ { gsub(/[()]/, ""); source = $3 } sub(/^Built-Using: /, ", ") { rest = $0 }
    END { print "etcd (= " (source ? source : version) ")" rest }' <<<"$fields")
}

put_documents() {
  local libraries runtime
  mkdir -p "$1"
  cp "$root/packaging/copyright" "$1/copyright"
  libraries=$(dotnet nuget locals global-packages --list | sed 's/^[^:]*: //')
  runtime=$(sed -n 's/.*"version": "\(.*\)".*/\1/p' "$tree/usr/lib/nasgate/nasgate.runtimeconfig.json" | sort -u)
  cat "$libraries"/microsoft.{netcore,aspnetcore}.app.runtime.linux-*/"$runtime"/THIRD-PARTY-NOTICES.TXT | gzip -9n >"$1/THIRD-PARTY-NOTICES.gz"
  (cd "$source" && gzip -9n <CHANGELOG.md) >"$1/NEWS.gz"
  gzip -9n >"$1/changelog.gz" <<END
nasgate ($version) unstable; urgency=medium

  * Packed by ./pack; what is new for users is in NEWS.gz.

 -- $(sed -n 's/^Maintainer: //p' "$root/packaging/deb/control")  $(date -uRd "@$SOURCE_DATE_EPOCH")
END
  chmod 644 "$1"/*
}
