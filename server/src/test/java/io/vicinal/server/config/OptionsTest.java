package io.vicinal.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** That nothing is forgotten: table, fields, records and documentation name the same options. */
class OptionsTest {
  @Test
  void everyOptionOfTheClassIsInTheTable() {
    List<Object> declared =
        Arrays.stream(Options.class.getFields())
            .filter(field -> field.getType() == Option.class)
            .map(OptionsTest::constant)
            .toList();

    assertThat(declared).isNotEmpty().containsExactlyElementsOf(Options.ALL);
  }

  @Test
  void everyOptionIsMappedToOneComponentOfTheConfiguration() {
    // The section of a store names its options, and is none itself.
    assertThat(leaves(NodeConfiguration.class))
        .filteredOn(leaf -> !leaf.getName().equals("section"))
        .hasSize(Options.ALL.size());
    assertThat(NodeConfiguration.of(Settings.of()).toString()).doesNotContain("null");
  }

  @Test
  void everyDefaultIsLegal() {
    for (Option<?> option : Options.ALL) {
      assertThat(option.type().parse().apply(option.defaultText())).as(option.key()).isPresent();
    }
  }

  @Test
  void documentationHasTheLineOfEachOption() throws IOException {
    List<String> documented =
        Files.readAllLines(Path.of("../docs/reference/configuration.md")).stream()
            .filter(line -> line.startsWith("| `"))
            .toList();

    assertThat(documented).containsExactlyElementsOf(Options.ALL.stream().map(this::row).toList());
  }

  private String row(Option<?> option) {
    String fallback = option.defaultText().isEmpty() ? "" : "`" + option.defaultText() + "` ";
    return "| `" + option.key() + "` | " + fallback + "| " + option.meaning() + " |";
  }

  private static Object constant(Field field) {
    try {
      return field.get(null);
    } catch (IllegalAccessException e) {
      throw new AssertionError(field + " is not public", e);
    }
  }

  private static List<RecordComponent> leaves(Class<?> type) {
    return Arrays.stream(type.getRecordComponents())
        .flatMap(part -> isGroup(typeOf(part)) ? leaves(typeOf(part)).stream() : Stream.of(part))
        .toList();
  }

  /** A group of options may be absent as a whole. */
  private static Class<?> typeOf(RecordComponent part) {
    return part.getGenericType() instanceof ParameterizedType generic
            && generic.getRawType() == Optional.class
            && generic.getActualTypeArguments()[0] instanceof Class<?> present
            && present.getNestHost() == NodeConfiguration.class
        ? present
        : part.getType();
  }

  private static boolean isGroup(Class<?> type) {
    return type.isRecord() && type != LakeLocation.class;
  }
}
