import java.nio.ByteBuffer;
import java.lang.reflect.ParameterizedType;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.protocol.types.*;
import org.apache.kafka.common.record.internal.*;

/**
 * Prints test vectors that Kafka's message classes encode. test_vectors.h describes the lines.
 * Each argument has the form MESSAGE:FIRST_VERSION:LAST_VERSION.
 */
public class MakeVectors {
  /** Chooses the values of one sample. Nullable fields at the depth `nullDepth` become null. */
  record Plan(String kind, int arrayLength, int booleanBit, int nullDepth) {}

  // Two samples with different bits give neighboring booleans different patterns.
  static final List<Plan> PLANS = List.of(
      new Plan("full", 2, 0, -1), new Plan("full", 1, 1, -1), new Plan("defaults", 1, 0, -1),
      new Plan("unknown_tags", 1, 0, -1), new Plan("nulls", 1, 0, 0), new Plan("nulls", 1, 0, 1),
      new Plan("nulls", 1, 0, 2), new Plan("nulls", 1, 0, 3));
  static final HexFormat HEX = HexFormat.of();

  final Plan plan;
  int counter = 0;
  // Whether the sample has a null or an unknown tag.
  boolean special = false;

  MakeVectors(Plan plan) { this.plan = plan; }

  static List<Field> fields(Schema schema) {
    List<Field> result = new ArrayList<>();
    for (BoundField bound : schema.fields()) {
      if (bound.def.type instanceof TaggedFields tags) result.addAll(tags.fields().values());
      else result.add(bound.def);
    }
    return result;
  }

  static Type element(Type type) { return type.arrayElementType().orElse(type); }

  static java.lang.reflect.Field member(Object struct, String name) {
    for (var member : struct.getClass().getDeclaredFields()) {
      if (member.getName().equalsIgnoreCase(name.replace("_", ""))) {
        member.setAccessible(true);
        return member;
      }
    }
    throw new IllegalStateException(struct.getClass() + " has no field " + name);
  }

  /** Adds the path of each field to `paths`, with whether it is nullable. */
  static void addPaths(Schema schema, String prefix, Map<String, Boolean> paths) {
    for (Field field : fields(schema)) {
      paths.put(prefix + field.name, field.type.isNullable() && !field.name.equals("records"));
      if (element(field.type) instanceof Schema inner) {
        addPaths(inner, prefix + field.name + ".", paths);
      }
    }
  }

  /** Returns a value that differs from those of the neighboring fields. */
  Object value(Class<?> c, Type type, int depth) throws Exception {
    if (type instanceof Schema schema) return fill(c.getConstructor().newInstance(), schema, depth + 1);
    int n = 1 + counter++ % 120;
    if (c == byte.class || c == Byte.class) return (byte) -n;
    if (c == short.class) return (short) n;
    if (c == int.class || c == Integer.class) return type == Type.UINT16 ? 40000 + n : 0x1020300 + n;
    if (c == long.class || c == Long.class) return 1000L * (0x10203000 + n);
    if (c == double.class) return n + 0.5;
    if (c == String.class) return "\u00e9" + n;
    if (c == Uuid.class) return new Uuid(0x8102030405060700L + n, 0x090a0b0c0d0e0f00L + n);
    byte[] bytes = {0, (byte) 0xff, (byte) n};
    if (c == byte[].class) return bytes;
    if (c == ByteBuffer.class) return ByteBuffer.wrap(bytes);
    if (c == BaseRecords.class) return MemoryRecords.readableRecords(ByteBuffer.wrap(bytes));
    throw new IllegalStateException("no value for " + c);
  }

  @SuppressWarnings("unchecked")
  Object array(java.lang.reflect.Field member, Type type, int depth) throws Exception {
    boolean isList = member.getType() == List.class;
    var generic = isList ? member.getGenericType() : member.getType().getGenericSuperclass();
    var c = (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0];
    Collection<Object> array = isList
        ? new ArrayList<>() : (Collection<Object>) member.getType().getConstructor().newInstance();
    for (int i = 0; i < plan.arrayLength; ++i) array.add(value(c, element(type), depth));
    return array;
  }

  Object fill(Object struct, Schema schema, int depth) throws Exception {
    int booleans = 0;
    for (Field field : fields(schema)) {
      var member = member(struct, field.name);
      // Conclave writes absent records as empty, not as null.
      if (field.name.equals("records")) member.set(struct, MemoryRecords.EMPTY);
      if (plan.kind.equals("defaults") && !(element(field.type) instanceof Schema)) continue;
      if (depth == plan.nullDepth && field.type.isNullable() && !field.name.equals("records")) {
        member.set(struct, null);
        special = true;
      } else if (member.getType() == boolean.class) {
        member.set(struct, (++booleans >> plan.booleanBit & 1) == 1);
      } else {
        member.set(struct, field.type.isArray() ? array(member, field.type, depth)
                                                : value(member.getType(), field.type, depth));
      }
    }
    if (plan.kind.equals("unknown_tags") && schema.get("_tagged_fields") != null) {
      ((Message) struct).unknownTaggedFields().add(new RawTaggedField(200, new byte[] {1, 2, 3}));
      special = true;
    }
    return struct;
  }

  static String hex(ByteBuffer buffer) { return HEX.formatHex(MessageUtil.byteBufferToArray(buffer)); }

  static String text(Object value) throws Exception {
    if (value instanceof Boolean b) return b ? "1" : "0";
    if (value instanceof Double d) return Long.toString(Double.doubleToLongBits(d));
    if (value instanceof Number) return value.toString();
    if (value instanceof String s) return "x" + HEX.formatHex(s.getBytes("UTF-8"));
    if (value instanceof byte[] bytes) return "x" + HEX.formatHex(bytes);
    if (value instanceof ByteBuffer buffer) return "x" + hex(buffer);
    if (value instanceof MemoryRecords records) return "x" + hex(records.buffer());
    Uuid id = (Uuid) value;
    return String.format("x%016x%016x", id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /** Prints the fields below `place` whose path is one of `paths`. */
  static void print(Object value, String place, Set<String> paths) throws Exception {
    if (value == null) {
      System.out.print(" " + place + (place.endsWith("records") ? "=x" : "=null"));
    } else if (value instanceof Collection<?> array) {
      System.out.print(" " + place + "=[" + array.size() + "]");
      int i = 0;
      for (Object element : array) print(element, place + "[" + i++ + "]", paths);
    } else if (value instanceof Message) {
      String prefix = place.isEmpty() ? "" : place + ".";
      String parent = prefix.replaceAll("\\[\\d+\\]", "");
      for (String path : paths) {
        if (!path.startsWith(parent) || path.indexOf('.', parent.length()) >= 0) continue;
        String name = path.substring(parent.length());
        print(member(value, name).get(value), prefix + name, paths);
      }
    } else {
      System.out.print(" " + place + "=" + text(value));
    }
  }

  static String encode(Message message, short version) {
    return hex(MessageUtil.toByteBufferAccessor(message, version).buffer());
  }

  static String header(String name, ApiMessage message, short version) {
    if (message.apiKey() < 0) return HEX.toHexDigits(version);
    ApiKeys key = ApiKeys.forId(message.apiKey());
    if (name.endsWith("Response")) {
      return encode(new ResponseHeaderData().setCorrelationId(7), key.responseHeaderVersion(version));
    }
    return encode(new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(version)
        .setCorrelationId(7).setClientId("client"), key.requestHeaderVersion(version));
  }

  static void printMessage(String name, short first, short last) throws Exception {
    String suffix = name.startsWith("ConsumerProtocol") ? "" : "Data";
    Class<?> c = Class.forName("org.apache.kafka.common.message." + name + suffix);
    Schema[] schemas = (Schema[]) c.getField("SCHEMAS").get(null);
    Map<String, Boolean> allPaths = new TreeMap<>();
    for (short version = first; version <= last; ++version) addPaths(schemas[version], "", allPaths);
    for (short version = first; version <= last; ++version) {
      Map<String, Boolean> paths = new TreeMap<>();
      addPaths(schemas[version], "", paths);
      System.out.print("message " + name + " " + version);
      paths.forEach((path, nullable) -> System.out.print(" " + path + (nullable ? "?" : "")));
      System.out.println();
      for (Plan plan : PLANS) {
        MakeVectors maker = new MakeVectors(plan);
        var message = (ApiMessage) maker.fill(c.getConstructor().newInstance(), schemas[version], 0);
        if (!maker.special && List.of("nulls", "unknown_tags").contains(plan.kind)) continue;
        System.out.print(plan.kind + " " + header(name, message, version) + encode(message, version));
        print(message, "", allPaths.keySet());
        System.out.println();
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    for (String argument : arguments) {
      String[] parts = argument.split(":");
      printMessage(parts[0], Short.parseShort(parts[1]), Short.parseShort(parts[2]));
    }
  }
}
