import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import { parseProtobuf } from '../../../../packages/schema/src/protobuf/protobuf-schema.ts'

export const proto2 = (body: string) => `syntax = "proto2"; ${body}`
export const proto3 = (body: string) => `syntax = "proto3"; ${body}`

export const parse = (text: string, imports: Record<string, string> = {}, isRegistered = false) =>
  parseProtobuf({
    text,
    references: Object.entries(imports).map(([name, each]) => ({ name, text: each })),
    isRegistered,
  })

export const serialize = (file: object) =>
  Buffer.from(
    toBinary(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, file)),
  ).toString('base64')

export const descriptorOf = schema =>
  fromBinary(FileDescriptorProtoSchema, Buffer.from(schema.formatted('serialized'), 'base64'))

/** The files that the examples and the generated schemas can import. */
export const library = {
  'money.proto': proto3('package lib; message Money { int64 cents = 1; }'),
  'public.proto': proto3('import public "money.proto";'),
  'private.proto': proto3('import "money.proto";'),
  'options.proto': proto2(`package opt; import "google/protobuf/descriptor.proto";
    enum Level { LOW = 1; HIGH = 2; }
    message Rule {
      optional sint64 min = 1; repeated string tags = 2; optional Rule next = 3;
      optional Level level = 4; map<string, int32> weights = 5; optional bytes raw = 6;
      optional double ratio = 7;
      optional group Part = 8 { required bool a = 1; required bool b = 2; }
      extensions 100 to 199;
    }
    extend Rule { optional uint64 extra = 100; }
    extend google.protobuf.FileOptions { optional Rule file = 5000; }
    extend google.protobuf.MessageOptions { repeated int32 ids = 5000; }
    extend google.protobuf.FieldOptions { optional Rule rule = 5000; optional Level level = 5001; }
    extend google.protobuf.OneofOptions { optional bool needed = 5000; }
    extend google.protobuf.EnumOptions { optional float scale = 5000; }
    extend google.protobuf.EnumValueOptions { optional string label = 5000; }
    extend google.protobuf.ExtensionRangeOptions { optional string owner = 5000; }
    extend google.protobuf.ServiceOptions { optional fixed64 key = 5000; }
    extend google.protobuf.MethodOptions { repeated Rule rules = 5000; }`),
}

export const validSchemas = {
  'no syntax': 'message A { required int32 a = 0x10; optional A b = 010; };;',
  'BOM, CRLF and comments':
    '\uFEFF// a "quote\r\nsyntax = \'proto\' "3";\r\nmessage /* } */ A {\r\n}\r\n// end',
  'keywords as names': proto3(`message message { int32 option = 1; map map = 2; bool max = 3; }
    message map { .message syntax = 1; string constructor = 2; string __proto__ = 3; }`),
  'maps among messages': proto3(`message A { message B {} map<string, B> z_z = 9; message C {}
    map<sint64, E> a_1b = 1; message D {} enum E { Z = 0; } }`),
  'synthetic oneofs': proto3(`message A { optional int32 a = 1; oneof _a { string b = 3; A c = 2; }
    optional A _d = 4 [json_name = "other"]; }`),
  scopes: proto3(`package a.lib2; import "public.proto"; import weak "private.proto"; message T {}
    message A { message T {} T p = 1; A.T q = 2; lib2.T r = 3; .a . lib2.T s = 4;
      lib.Money m = 5; }`),
  groups: proto2(`message A { extend A { optional group X = 100 {} } message B {}
    repeated group G = 2 [deprecated = true] { optional group H = 1 {} } optional G again = 4;
    oneof o { group P = 1 {} group Q = 3 {} } message C {} extensions 100 to max; }
    extend A { optional group Y = 101 {} } message Z {} extend A { optional group W = 102 {} }`),
  ranges: proto2(`message A { reserved 9 to 11, 2, 3, 1000 to max; reserved "b", "a"; }
    message S { extensions 4 to max; option message_set_wire_format = true; }
    extend S { optional A big = 2000000000; }
    enum E { option allow_alias = true; B = 1; C = 1; D = -2147483648;
      reserved -5 to -1, 7 to max; reserved "X"; }`),
  defaults: proto2(String.raw`enum E { X = 1; inf = 2; } message A {
    optional int64 a = 1 [default = -9223372036854775808];
    optional uint64 b = 2 [default = 0xFFFFFFFFFFFFFFFF]; optional sint32 c = 3 [default = -017];
    optional float d = 4 [default = 3.14159265]; optional double e = 5 [default = .1e-6];
    optional double f = 6 [default = -inf]; optional float g = 7 [default = nan];
    optional string h = 8 [default = "é\u00e9\U0001F600\ud83d\ude00\x41\n\"//" '\''];
    optional bytes i = 9 [default = "\0\377\a\?é'\\"]; optional E j = 10 [default = inf];
    optional bool k = 11 [default = false]; optional string l = 12 [default = ""];
    optional double m = 13 [default = -0.0]; optional float n = 14 [default = 1000000];
    optional float o = 15 [default = 1234567.125]; optional float p = 16 [default = 2e-44];
    optional double q = 17 [default = 0.00025]; optional double r = 18 [default = 100]; }`),
  'standard options': proto3(`option java_package = "SPEED"; option optimize_for = SPEED;
    message A { option deprecated = false;
      repeated int64 a = 1 [packed = false, jstype = JS_STRING]; }
    service S { rpc One(A) returns (stream .A); rpc Two(stream A) returns (A) {}
      rpc Three(A) returns (A) { option idempotency_level = IDEMPOTENT; } }`),
  'custom options': proto2(String.raw`package opt.user; import "options.proto";
    option (file) = { min: -9223372036854775808 tags: ["a", "b"]; tags: "c" 'd',
      next < level: HIGH >
      weights { key: "z" value: 1 } weights: [{ key: "a", value: 2 }] raw: "\377" ratio: -inf
      [opt.extra]: 18446744073709551615 Part { a: true b: false } };
    message A { option (ids) = 2; option (.opt.ids) = 1; extensions 10, 20 [(owner) = "x"];
      optional int32 a = 1 [(rule).next.min = 0, (level) = LOW, (rule).(extra) = 1,
        (rule).part.a = true, (rule).part.b = true];
      oneof o { option (needed) = true; int32 b = 2; } }
    enum E { option (scale) = 0.1; X = 1 [(label) = "ü"]; }
    service S { option (key) = 0xff;
      rpc M(A) returns (A) { option (rules) = {}; option (rules) = { min: 1 }; } }`),
  'options declared in the file': proto3(`package p; import "google/protobuf/descriptor.proto";
    import "google/protobuf/any.proto";
    extend google.protobuf.FieldOptions { google.protobuf.Any any = 6000; optional bool on = 6001; }
    message A { int32 a = 1 [(any) = { [type.googleapis.com/p.A] { a: 1 } }, (on) = false]; }`),
}

const in2 = (body: string, rest = '') => proto2(`${rest} message A { ${body} }`)
const in3 = (body: string, rest = '') => proto3(`${rest} message A { ${body} }`)
const withOptions = (options: string) => in3(`int32 a = 1 [${options}];`, 'import "options.proto";')

/** Each row has part of the expected error, and a schema that `protoc` also rejects. */
export const invalidSchemas = [
  ['line 2, column 9: expected a message name but found "{"', proto3('\r\nmessage {')],
  ['expected "}" but found the end of the file', 'message A {'],
  ['must be proto2 or proto3', 'syntax = "proto4";'],
  ['comment is not terminated', proto3('/* a')],
  ['string is not terminated', proto3('import "a\n";')],
  ['invalid escape', proto3('option java_package = "\\q";')],
  ['09 is not a valid number', in3('int32 a = 09;')],
  ['package is declared twice', proto3('package a; package b;')],
  ['imported twice', proto3('import "money.proto"; import "money.proto";')],
  ['from 1 to 536870911 but found "0"', in3('int32 a = 0;')],
  ['but found "536870912"', in3('int32 a = 536870912;')],
  ['Protobuf reserves', in3('int32 a = 19000;')],
  ['A uses the number 1 for both a and b', in3('int32 a = 1; int32 b = 1;')],
  ['a reserved range and a', in3('reserved 1 to 5; int32 a = 5;')],
  ['a reserved range and an extension range', in2('reserved 1 to 5; extensions 3;')],
  ['the name a is already reserved', in3('reserved "a"; int32 a = 1;')],
  ['A.a is defined twice', in3('int32 a = 1; int32 a = 2;')],
  ['A.BEntry is defined twice', in3('map<bool, A> b = 1; message BEntry {}')],
  ['enum values must be unique', in3('enum E { Z = 0; } enum F { Z = 0; }')],
  ['already defined in money', proto3('package lib; import "money.proto"; message Money {}')],
  ['same JSON name', in3('int32 a_b = 1; int32 aB = 2;')],
  ['the type B of A.b is undefined', in3('B b = 1;')],
  ['add a reference for the import "b.proto"', in3('B b = 1;', 'import "b.proto";')],
  ['add import "money.proto"', in3('lib.Money b = 1;', 'import "private.proto";')],
  ['write .lib.Money', in3('message lib {} lib.Money b = 1;', 'import "money.proto";')],
  ['is not a message', in3('', 'enum E { Z = 0; } service S { rpc M(E) returns (A); }')],
  ['add a label', in2('int32 a = 1;')],
  ['required in proto3', in3('required int32 a = 1;')],
  ['default in proto3', in3('int32 a = 1 [default = 1];')],
  ['group in proto3', in3('repeated group G = 1 {}')],
  ['extension ranges in proto3', in3('extensions 1;')],
  ['proto2 enum', in3('opt.Level a = 1;', 'import "options.proto";')],
  ['extended in proto3', in3('extend opt.Rule { int32 a = 101; }', 'import "options.proto";')],
  ['capital letter', in2('optional group g = 1 {}')],
  ['oneof field cannot have a label', in3('oneof o { repeated int32 a = 1; }')],
  ['at least one field', in3('oneof o {}')],
  ['a map cannot', in3('repeated map<string, A> a = 1;')],
  ['map key', in3('map<float, A> a = 1;')],
  ['its enum must start with 0', in2('map<bool, E> a = 1; enum E { X = 1; }')],
  ['at least one value', in3('enum E {}')],
  ['start with 0 in proto3', in3('enum E { X = 1; }')],
  ['add option allow_alias', in3('enum E { X = 0; Y = 0; }')],
  ['remove allow_alias', in3('enum E { option allow_alias = true; X = 0; }')],
  ['from 0 to 4294967295', in2('optional uint32 a = 1 [default = -1];')],
  ['not a value of A.E', in2('optional E a = 1 [default = Y]; enum E { X = 1; }')],
  ['is a message and cannot', in2('optional A a = 1 [default = Y];')],
  ['repeated but has a default', in2('repeated int32 a = 1 [default = 1];')],
  ['not in an extension range', in2('extensions 5, 7; extend A { optional int32 a = 6; }')],
  ['cannot be required', in2('extensions 5; extend A { required int32 a = 5; }')],
  ['cannot be packed', withOptions('packed = true')],
  ['to be lazy', withOptions('lazy = true')],
  ['to have a jstype', withOptions('jstype = JS_STRING')],
  ['deprecated is set twice', withOptions('deprecated = true, deprecated = true')],
  ['the option (opt.level) of A.a is invalid', withOptions('(opt.level) = "LOW"')],
  ['unknown field "nope"', withOptions('(opt.rule) = { nope: 1 }')],
  ['not a singular message field', withOptions('(opt.level).a = 1')],
]
