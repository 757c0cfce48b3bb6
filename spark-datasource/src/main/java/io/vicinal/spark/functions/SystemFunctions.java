package io.vicinal.spark.functions;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The functions that every catalog has. */
public final class SystemFunctions {
  private static final List<SystemFunction<?>> ALL =
      Stream.<SystemFunction<?>>concat(
              DistanceFunction.all().stream(), Stream.of(new Normalize(), new Embed()))
          .toList();

  private SystemFunctions() {}

  /** Their names. */
  public static List<String> names() {
    return ALL.stream().map(SystemFunction::name).toList();
  }

  /** The function of a name, in any case. */
  public static Optional<SystemFunction<?>> named(String name) {
    return ALL.stream().filter(function -> function.name().equalsIgnoreCase(name)).findFirst();
  }
}
