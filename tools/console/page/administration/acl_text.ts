import type { Acl } from "../data/messages";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { capitalized, enumWords } from "../text/format";

export const CLUSTER = "RESOURCE_TYPE_CLUSTER";

export const typeWords = (type: string) => enumWords(type, "RESOURCE_TYPE_");
export const operationWords = (operation: string) => enumWords(operation, "ACL_OPERATION_");

export function resourceText({ resourceType, name, prefixed }: Acl) {
  if (resourceType === CLUSTER) return "The cluster";
  if (prefixed) return `Every ${typeWords(resourceType)} that starts with ${visible(name)}`;
  return name === "*" ? `Every ${typeWords(resourceType)}` : `${capitalized(typeWords(resourceType))} ${visible(name)}`;
}

export function aclCommand(verb: string, acl: Acl, operations: string[]) {
  const hyphenated = (words: string) => words.replace(/ /g, "-");
  const resource =
    acl.resourceType === CLUSTER
      ? { cluster: true }
      : { [hyphenated(typeWords(acl.resourceType)) + (acl.prefixed ? "-prefix" : "")]: acl.name || "NAME" };
  const operation = operations.map(operationWords).map(hyphenated).join();
  return command(`acl ${verb}`, [], {
    principal: acl.principal,
    ...resource,
    operation,
    deny: acl.deny,
    host: acl.host !== "*" && acl.host,
  });
}
