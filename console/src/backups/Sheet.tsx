import { Printer } from "lucide";
import type { Api } from "../api";
import { command, moment } from "../text";
import { Copyable, Icon, Name } from "../ui/parts";

type Backup = Api["BackupReport"];

export const isBucket = ({ location }: { location: string }) => /^s3:\/\//i.test(location);

/** The file for the access key in the commands that are shown. They follow disaster.md. */
export const keyFile = "/etc/nasgate/s3";

/** It is typed from paper, so a line must not break at the hyphen of an option. */
const Command = ({ of }: { of: string }) => <pre>{of.split(/( +)/).map((part) => (part.trim() ? <span>{part}</span> : part))}</pre>;

/** All that a restore needs, but the access key: who finds the sheet must not be able to reach the bucket with it. */
export function Sheet({ backup, recoveryKey, warning }: { backup: Backup; recoveryKey: string; warning?: string | null }) {
  const { name, location, endpoint, region } = backup;
  const access = { endpoint: endpoint ?? "", region: region ?? "", credentials: isBucket(backup) && keyFile };
  const facts = { Backup: name, Location: location, Endpoint: endpoint, Region: region, Date: moment(Date.now()).slice(0, 10) };
  return (
    <>
      {warning && <p class="note warning">{warning}</p>}
      <p class="note warning">
        Print this sheet, and keep it in another building. Without the key, nobody can read the backup.
        <span class="remedies">
          <button type="button" class="first" onClick={() => print()}>
            <Icon of={Printer} />
            Print
          </button>
        </span>
      </p>
      <section class="sheet" aria-label="Recovery sheet">
        <h3>Nasgate recovery sheet</h3>
        <Facts of={facts} />
        <h4>Recovery key</h4>
        <div class="key">
          <Copyable text={recoveryKey} />
        </div>
        <p>The key has only the digits 0 to 9 and the letters A to F. With it, anybody who can reach the backup can read all files.</p>
        <h4>If the server is lost</h4>
        <ol>
          <li>Install the package of Nasgate, in this version or a later one, on a machine with enough space. Do not start it yet.</li>
          {isBucket(backup) ? (
            <li>
              Get an access key for the bucket from its provider. Write it into <code>{keyFile}</code> as one line, <code>ID:SECRET</code>.
              <Command of={`sudo chown nasgate ${keyFile}`} />
              <Command of={`sudo chmod 600 ${keyFile}`} />
            </li>
          ) : (
            <li>Mount the disk with the backup, so that the user nasgate can read it. If it has another path there, use that one below.</li>
          )}
          <li>
            Restore. The command asks for the recovery key.
            <Command of="sudo install -d -m 700 -o nasgate /var/lib/nasgate" />
            <Command of={`sudo -u nasgate ${command("backup restore", [location], access)}`} />
          </li>
          <li>
            Start the server, and let the clients in. Keep the backup connected while the content is copied back.
            <Command of="sudo systemctl enable --now nasgate" />
            <Command of="sudo nasgate setting set network on" />
          </li>
          <li>
            Make it the real site, but only if the old one is gone. Leave this out in a rehearsal.
            <Command of="sudo nasgate backup resume" />
          </li>
        </ol>
        <p>
          Without the package, run only the commands of nasgate, without sudo and each with <code>--data DIR</code>, and start the server
          with <code>nasgate up</code>.
        </p>
      </section>
    </>
  );
}

/** Names with their values. Those without a value are left out. */
export const Facts = ({ of }: { of: Record<string, string | null | false> }) => (
  <dl class="facts">
    {Object.entries(of).map(
      ([name, value]) =>
        value && (
          <>
            <dt>{name}</dt>
            <dd>
              <Name of={value} />
            </dd>
          </>
        ),
    )}
  </dl>
);
