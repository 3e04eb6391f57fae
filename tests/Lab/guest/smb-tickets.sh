# The kernel's SMB client with tickets. From the host: LAB_DOMAIN, and LAB_MODES (dialect:protection,…).
. "$LAB_WORK/guest/common.sh"
. "$LAB_WORK/guest/in-domain.sh"
modprobe cifs
head -c 300000 /dev/urandom > /tmp/content
log_on ann 0

mount_by_ticket() { mount -t cifs //files.corp.test/files "$share" -o "sec=krb5,cache=none,hard,$1"; }

round_trip() {
  mount_by_ticket "vers=$1,$2"
  cp /tmp/content "$share/kernel-$1-$2"
  cmp /tmp/content "$share/kernel-$1-$2"
  umount "$share"
}

# The file stays open while the first ticket ends.
renewal() {
  # Samba refuses a short ticket-granting ticket. So a short service ticket is appended to the cache, without its header of 44 bytes.
  log_on ann 0
  echo Lab-pass-1 | kinit -c /tmp/short -l 15s -S cifs/files.corp.test ann
  tail -c +45 /tmp/short >> /tmp/krb5cc_0
  local end=$((SECONDS + 18)) lines=0
  mount_by_ticket vers=3.1.1
  exec 3> "$share/renewed"
  log_on ann 0
  while ((SECONDS < end)); do
    echo $((++lines)) >&3
    sleep 0.5
  done
  exec 3>&-
  seq "$lines" | cmp - "$share/renewed"
  grep -E '^[1-9][0-9]* session' /proc/fs/cifs/Stats
  umount "$share"
}

for mode in ${LAB_MODES//,/ }; do check "${mode/:/-}" round_trip "${mode%:*}" "${mode#*:}"; done
check renewal renewal
