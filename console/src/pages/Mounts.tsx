import { useState } from "preact/hooks";
import { type Api, url } from "../api";
import { useResource } from "../polling";
import { Card, Copyable, Failure, Name, Tabs } from "../ui/parts";

const visitorsSystem = /Windows/.test(navigator.userAgent) ? "Windows" : /Mac OS/.test(navigator.userAgent) ? "macOS" : "Linux";

function instructionOf({ system, protocol, line }: Api["MountLine"]) {
  if (system === "macOS") return "In the Finder choose Go, Connect to Server";
  if (system === "Windows") return line.includes("/TCPPORT") ? "In a command prompt of Windows 11 24H2 or later" : "In a command prompt";
  return protocol === "NFS" ? "As root, with NFS" : "As root, with a name and a password";
}

export function Mounts({ volume }: { volume: string }) {
  const [system, setSystem] = useState(visitorsSystem);
  const { value, error } = useResource<Api["MountLine"][]>(url`volumes/${volume}/mounts?host=${location.hostname}`, 5);
  const lines = value?.filter((line) => line.system === system);
  return (
    <Card title="Open it here" tools={<Tabs label="System" of={["macOS", "Windows", "Linux"]} chosen={system} choose={setSystem} />}>
      {!value && <Failure error={error} />}
      {lines?.length === 0 && <p class="empty">Nothing is served to {system} now.</p>}
      {lines?.map((line) => (
        <div>
          <small>
            {instructionOf(line)} (<Name of={line.name} />
            ):
          </small>
          <Copyable text={line.line} />
        </div>
      ))}
    </Card>
  );
}
