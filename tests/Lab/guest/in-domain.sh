# Makes the guest the machine ws1 of the realm in LAB_DOMAIN (LabDomain.cs). Sourced. Its keys are in $LAB_DOMAIN/ws1.keytab.
hostname ws1.corp.test
echo "$LAB_ADDRESS ws1.corp.test ws1" >> /run/hosts
mount --bind "$LAB_DOMAIN/resolv.conf" /etc/resolv.conf || exit
mount --bind "$LAB_DOMAIN/krb5.conf" /etc/krb5.conf || exit

# log_on USER UID: puts a ticket where rpc.gssd and cifs.upcall look for that of the uid.
log_on() { echo Lab-pass-1 | kinit -c "FILE:/tmp/krb5cc_$2" "$1" > /dev/null && chown "$2" "/tmp/krb5cc_$2"; }
