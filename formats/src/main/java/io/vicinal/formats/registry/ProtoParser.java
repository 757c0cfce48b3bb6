package io.vicinal.formats.registry;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.vicinal.formats.value.PlainValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses a {@code .proto} file into a descriptor, for registries that serve only the text. It takes
 * from proto2 and proto3 what decides how bytes are read, and refuses editions and groups. The
 * registry has validated the text, and protobuf-java resolves the names.
 */
final class ProtoParser {
  private static final Pattern SCALAR =
      Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");

  private final ProtoTokens in;
  private final FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();

  private ProtoParser(String text) {
    this.in = new ProtoTokens(text);
  }

  static FileDescriptorProto parse(String text) {
    ProtoParser parser = new ProtoParser(text);
    while (!parser.in.atEnd()) {
      parser.statement();
    }
    return parser.file.build();
  }

  private void statement() {
    if (in.take("syntax")) {
      in.expect("=");
      file.setSyntax(in.string());
    } else if (in.take("package")) {
      file.setPackage(in.next());
    } else if (in.take("import")) {
      if (!in.take("weak") && in.take("public")) {
        file.addPublicDependency(file.getDependencyCount());
      }
      file.addDependency(in.string());
    } else if (in.take("message")) {
      file.addMessageType(message(1));
    } else if (in.take("enum")) {
      file.addEnumType(enumeration());
    } else if (!skipped("option", "service", "extend")) {
      throw in.unexpected("a statement of proto2 or proto3");
    }
  }

  /** Passes over an empty statement, or one that begins with one of these words. */
  private boolean skipped(String... keywords) {
    for (String keyword : keywords) {
      if (in.take(keyword)) {
        in.skipStatement();
        return true;
      }
    }
    return in.take(";");
  }

  private DescriptorProto message(int depth) {
    if (depth > PlainValues.MAX_DEPTH) {
      throw in.unexpected("types at most " + PlainValues.MAX_DEPTH + " deep in each other");
    }
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(in.next());
    List<DescriptorProto> mapEntries = new ArrayList<>();
    in.expect("{");
    while (!in.take("}")) {
      if (in.take("message")) {
        message.addNestedType(message(depth + 1));
      } else if (in.take("enum")) {
        message.addEnumType(enumeration());
      } else if (in.take("oneof")) {
        oneof(message);
      } else if (in.take("map")) {
        message.addField(mapField(mapEntries));
      } else if (in.take("option")) {
        messageOption(message);
      } else if (!skipped("reserved", "extensions", "extend")) {
        message.addField(labelledField());
      }
    }
    // Last, because message indexes count the types that the text declares.
    return message.addAllNestedType(mapEntries).build();
  }

  /** Confluent's serializers spell out the entries of a map as a type with this option. */
  private void messageOption(DescriptorProto.Builder message) {
    if (in.take("map_entry")) {
      in.expect("=");
      message.getOptionsBuilder().setMapEntry(in.next().equals("true"));
    } else {
      in.skipStatement();
    }
  }

  private void oneof(DescriptorProto.Builder message) {
    int index = message.getOneofDeclCount();
    message.addOneofDeclBuilder().setName(in.next());
    in.expect("{");
    while (!in.take("}")) {
      if (!skipped("option")) {
        message.addField(field(typed(in.next())).setOneofIndex(index));
      }
    }
  }

  private FieldDescriptorProto.Builder labelledField() {
    if (in.take("repeated")) {
      return field(typed(in.next())).setLabel(Label.LABEL_REPEATED);
    }
    if (in.take("required")) {
      return field(typed(in.next())).setLabel(Label.LABEL_REQUIRED);
    }
    boolean optional = in.take("optional");
    return field(typed(in.next())).setProto3Optional(optional && file.getSyntax().equals("proto3"));
  }

  private FieldDescriptorProto.Builder mapField(List<DescriptorProto> entries) {
    DescriptorProto.Builder entry = DescriptorProto.newBuilder();
    entry.getOptionsBuilder().setMapEntry(true);
    in.expect("<");
    entry.addField(typed(in.next()).setName("key").setNumber(1));
    in.expect(",");
    entry.addField(typed(in.next()).setName("value").setNumber(2));
    in.expect(">");
    FieldDescriptorProto.Builder field = field(FieldDescriptorProto.newBuilder());
    entries.add(entry.setName(field.getName() + "__Entry").build());
    return field.setLabel(Label.LABEL_REPEATED).setTypeName(entry.getName());
  }

  private static FieldDescriptorProto.Builder typed(String type) {
    FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder();
    return SCALAR.matcher(type).matches()
        ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
        : field.setTypeName(type);
  }

  /** What follows the type of a field. */
  private FieldDescriptorProto.Builder field(FieldDescriptorProto.Builder field) {
    field.setName(in.next());
    in.expect("=");
    field.setNumber(in.integer());
    if (in.take("[")) {
      do {
        fieldOption(field);
      } while (in.take(","));
      in.expect("]");
    }
    in.expect(";");
    return field;
  }

  private void fieldOption(FieldDescriptorProto.Builder field) {
    StringBuilder name = new StringBuilder();
    while (!in.take("=")) {
      name.append(in.next());
    }
    if (!name.toString().equals("default")) {
      optionValue(name.toString(), field);
    } else if (field.getType() == FieldDescriptorProto.Type.TYPE_BYTES) {
      field.setDefaultValue(in.escapedString());
    } else {
      field.setDefaultValue(in.atString() ? in.string() : in.next());
    }
  }

  /** Passes over a value, which may be a message in braces, but keeps Confluent's tags. */
  private void optionValue(String option, FieldDescriptorProto.Builder field) {
    boolean meta = option.contains("field_meta");
    boolean tags = option.endsWith(".tags");
    int depth = 0;
    do {
      if (in.atString()) {
        String text = in.string();
        if (meta && tags) {
          ProtobufTags.add(field.getOptionsBuilder(), text);
        }
      } else {
        switch (in.next()) {
          case "{" -> depth++;
          case "}" -> depth--;
          case ":", ",", "[", "]" -> {}
          case "tags" -> tags = true;
          default -> tags = false;
        }
      }
    } while (depth > 0);
  }

  private EnumDescriptorProto enumeration() {
    EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(in.next());
    in.expect("{");
    while (!in.take("}")) {
      if (!skipped("option", "reserved")) {
        FieldDescriptorProto.Builder symbol = field(FieldDescriptorProto.newBuilder());
        type.addValueBuilder().setName(symbol.getName()).setNumber(symbol.getNumber());
      }
    }
    return type.build();
  }
}
