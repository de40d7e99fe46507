// Prints the messages and enums of the npm package @livekit/protocol as JSON, in the form that schema.py describes.
// The argument is the folder that contains node_modules.
import {createRequire} from "node:module";
import {resolve} from "node:path";

const protocol = createRequire(resolve(process.argv[2], "index.js"))("@livekit/protocol");
const types = {};

// Scalar types stay numbers, which are those of FieldDescriptorProto.Type.
function typeOf({kind, T}) {
  if (kind === "scalar") return T;
  if (!(T.typeName in types) && T.typeName.startsWith("livekit.")) add(T, kind);
  return T.typeName;
}

function add(type, kind) {
  const members = [];
  types[type.typeName] = {kind, members};
  if (kind === "enum") {
    members.push(...type.values.map(({name, no}) => ({name, number: no})));
    return;
  }
  for (const field of type.fields.list()) {
    const member = {name: field.name, number: field.no, repeated: field.repeated};
    if (field.kind === "map") members.push({...member, key: field.K, type: typeOf(field.V)});
    else members.push({...member, type: typeOf(field)});
  }
}

for (const exported of Object.values(protocol)) {
  if (exported?.typeName && exported.fields) typeOf({kind: "message", T: exported});
}
console.log(JSON.stringify(types));
