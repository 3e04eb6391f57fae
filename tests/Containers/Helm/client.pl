# client.pl write DIRECTORY | check FILE | hold FILE | try FILE | wait FILE: what the pods of HelmTests do. Any error ends it.
use strict;
use warnings;
use Fcntl qw(:DEFAULT :flock);
$| = 1;
my ($verb, $path) = @ARGV;

sub now { open my $clock, '<', $_[0] // '/proc/uptime' or die $!; return (split ' ', <$clock>)[0] }
sub pause { select undef, undef, undef, shift }
sub record { return sprintf('%015d' . "\n", shift) x 256 }
sub opened { sysopen my $file, shift, O_RDWR | O_CREAT | shift or die "open: $!"; return $file }

if ($verb eq 'write') {
    # mkdir and rmdir fail if a retransmission runs twice.
    my ($file, $last) = (opened("$path/log", O_SYNC | O_EXCL), now());
    for (my $count = 1; !-e '/tmp/stop'; $count++) {
        syswrite($file, record($count)) == 4096 or die "write: $!";
        flock $file, $_ or die "lock: $!" for LOCK_EX, LOCK_UN;
        mkdir "$path/d" or die "mkdir: $!";
        rmdir "$path/d" or die "rmdir: $!";
        printf "%d %.2f\n", $count, now() - $last;
        pause(0.1);
        $last = now();
    }
    print "stopped\n";
} elsif ($verb eq 'check') {
    my ($file, $count) = (opened($path, 0), 0);
    while (sysread $file, my $found, 4096) { $found eq record(++$count) or die "record $count is wrong" }
    print "$count\n";
} elsif ($verb eq 'hold') {
    my $file = opened($path, 0);
    flock $file, LOCK_EX or die "lock: $!";
    pause(0.05) until unlink '/tmp/release';
    flock $file, LOCK_UN or die "unlock: $!";
} elsif ($verb eq 'try') {
    print flock(opened($path, 0), LOCK_EX | LOCK_NB) ? "free\n" : $!{EWOULDBLOCK} ? "held\n" : die "lock: $!";
} else {
    # Waits for the lock of "hold", and prints how long that took after it was told to release. The kernel asks again after 30 s.
    my $file = opened($path, 0);
    flock $file, LOCK_EX or die "lock: $!";
    printf "%.2f\n", now() - now('/tmp/released');
}
