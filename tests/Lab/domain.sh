#!/bin/bash
# The realm CORP.TEST with its DNS, as Samba's Active Directory or as an MIT KDC. All of its state is in DIR.
# Run it as root, in a network namespace that has the address DC (default 10.77.0.100).
#
#   domain.sh DIR create ad|mit FILES   files.corp.test and nas.corp.test get the address FILES
#   domain.sh DIR serve                 runs until it is killed
#   domain.sh DIR kinit USER            writes the ticket cache DIR/USER.cc; works on any client
#   domain.sh DIR admin ARGUMENT...     samba-tool, or kadmin.local
#   domain.sh DIR add CLASS NAME RID    adds a user or group with that RID to Active Directory
#   domain.sh DIR keytab                gives files.corp.test new keys in DIR/files.keytab, for `nasgate domain keytab import`
#
# Clients use DIR/krb5.conf and DIR/resolv.conf; the machine ws1.corp.test has DIR/ws1.keytab. Administrator, ann and bob have the password
# below. In Active Directory, ann and bob are in staff, ann is in payroll, and example.test is a suffix for principal names.
set -euo pipefail
export PATH=/usr/sbin:/usr/bin:/sbin:/bin DC=${DC:-10.77.0.100} PASSWORD='Lab-pass-1'
dir=$(realpath -m "$1")
export KRB5_CONFIG=$dir/krb5.conf KRB5_KDC_PROFILE=$dir/kdc.conf

is_ad() { [ -d "$dir/ad" ]; }

create() {
  mkdir -p "$dir"
  printf 'search corp.test\nnameserver %s\noptions timeout:2 attempts:1\n' "$DC" >"$dir/resolv.conf"
  cat >"$dir/krb5.conf" <<END
[libdefaults]
  default_realm = CORP.TEST
  dns_lookup_realm = false
  dns_lookup_kdc = false
  dns_canonicalize_hostname = false
  rdns = false
[realms]
  CORP.TEST = {
    kdc = $DC
  }
[domain_realm]
  .corp.test = CORP.TEST
END
  "create_$1" "$2"
}

create_ad() {
  mkdir -p "$dir/ad/etc" "$dir/ad/run"
  touch "$dir/ad/etc/smb.conf"
  samba-tool domain provision --quiet -s "$dir/ad/etc/smb.conf" --targetdir="$dir/ad" --realm=CORP.TEST --domain=CORP --server-role=dc \
    --domain-sid="${SID:-S-1-5-21-3950259450-3036483094-302444258}" --adminpass="$PASSWORD" --host-name=dc1 --host-ip="$DC" \
    --option="interfaces=$DC" --option='bind interfaces only=yes' --option='vfs objects=dfs_samba4 acl_xattr xattr_tdb' \
    --option="log file=$dir/ad/log" --option="pid directory=$dir/ad/run" --option="ncalrpc dir=$dir/ad/run/rpc"
  sed -i '/dns forwarder/d' "$dir/ad/etc/smb.conf"
  samba_spnupdate -s "$dir/ad/etc/smb.conf"
  in_directory "
for user in 'ann', 'bob':
    db.newuser(user, os.environ['PASSWORD'])
for group, members in ('staff', ['ann', 'bob']), ('payroll', ['ann']):
    db.newgroup(group)
    db.add_remove_group_members(group, members)
db.modify_ldif(f'dn: CN=Partitions,{db.get_config_basedn()}\\nchangetype: modify\\nadd: uPNSuffixes\\nuPNSuffixes: example.test\\n')
computer('ws1', 'host')
for name, address in ('files', '$1'), ('nas', '$1'), ('ws1', '10.77.0.2'):
    db.add({'dn': f'DC={name},DC=corp.test,CN=MicrosoftDNS,DC=DomainDnsZones,DC=corp,DC=test', 'objectClass': 'dnsNode',
            'dnsRecord': ndr_pack(ARecord(address))})"
}

# One process for many changes, because each start of samba-tool takes a second.
in_directory() {
  python3 - "$dir" <<END
import os, secrets, sys
import samba.dckeytab
from samba.auth import system_session
from samba.dcerpc.security import dom_sid
from samba.ndr import ndr_pack
from samba.net import Net
from samba.param import LoadParm
from samba.provision.sambadns import ARecord
from samba.samdb import SamDB

settings = LoadParm()
settings.load(sys.argv[1] + '/ad/etc/smb.conf')
db = SamDB(settings.samdb_url(), session_info=system_session(), lp=settings)

def computer(name, *services):
    account, principals = name.upper() + '$', [f'{service}/{name}.corp.test' for service in services]
    if not db.search(expression=f'sAMAccountName={account}'):
        db.add({'dn': f'CN={name},CN=Computers,DC=corp,DC=test', 'objectClass': 'computer', 'sAMAccountName': account,
                'userAccountControl': '4096', 'msDS-SupportedEncryptionTypes': '24', 'servicePrincipalName': principals})
    db.setpassword(f'sAMAccountName={account}', 'Aa1-' + secrets.token_hex())
    for principal in [account] + principals:
        Net(None, settings).export_keytab(keytab=f'{sys.argv[1]}/{name}.keytab', principal=principal)
$1
END
}

create_mit() {
  cat >"$dir/kdc.conf" <<END
[realms]
  CORP.TEST = {
    database_name = $dir/principals
    key_stash_file = $dir/stash
    kdc_listen = $DC:88
    kdc_tcp_listen = $DC:88
  }
[logging]
  default = FILE:$dir/log
END
  printf '%s\n' no-resolv no-hosts bind-interfaces "listen-address=$DC" 'local=/#/' "host-record=dc1.corp.test,$DC" \
    "host-record=files.corp.test,nas.corp.test,$1" host-record=ws1.corp.test,10.77.0.2 \
    srv-host=_kerberos._tcp.corp.test,dc1.corp.test,88 >"$dir/dnsmasq.conf"
  kdb5_util create -s -P "$PASSWORD"
  for user in Administrator ann bob; do admin addprinc -pw "$PASSWORD" "$user"; done
  for service in host/ws1 cifs/files nfs/files; do admin addprinc -randkey "$service.corp.test"; done
  admin ktadd -k "$dir/ws1.keytab" host/ws1.corp.test
}

serve() {
  if is_ad; then
    exec samba --foreground --no-process-group --debug-stdout --model=single -s "$dir/ad/etc/smb.conf" \
      --option='server services=ldap cldap kdc dns' --option='tls enabled=no'
  fi
  setpriv --pdeathsig KILL dnsmasq --no-daemon --conf-file="$dir/dnsmasq.conf" &
  exec krb5kdc -n
}

kinit() { command kinit -c "FILE:$dir/$1.cc" "$1" <<<"$PASSWORD" >/dev/null; }

admin() { if is_ad; then samba-tool "$@" -s "$dir/ad/etc/smb.conf"; else kadmin.local "$@"; fi; }

add() {
  in_directory "
db.add({'dn': 'CN=$2,CN=Users,DC=corp,DC=test', 'objectClass': '$1', 'sAMAccountName': '$2',
        'objectSid': ndr_pack(dom_sid(f'{db.get_domain_sid()}-$3'))}, ['relax:0'])
if '$1' == 'user':
    db.setpassword('sAMAccountName=$2', os.environ['PASSWORD'])"
}

keytab() {
  rm -f "$dir/files.keytab"
  if is_ad; then in_directory "computer('files', 'cifs', 'nfs')"; else admin ktadd -k "$dir/files.keytab" {cifs,nfs}/files.corp.test; fi
}

case ${2:-} in
  create | serve | kinit | admin | add | keytab) "${@:2}" ;;
  *) sed -n '2,13s/^# \?//p' "$0" >&2; exit 2 ;;
esac
