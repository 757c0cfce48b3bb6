package io.vicinal.spark;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.spark.interop.SparkRelease;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/** What the tests say differently, or leave out, on an earlier release of Spark. */
final class Dialect {
  private static final Pattern TABLE_WITH_OPTIONS =
      Pattern.compile("vec(\\.[\\w.]+) WITH \\((.*?)\\)");
  private static final Pattern OPTION = Pattern.compile("'([\\w-]+)' ?= ?'?([^',]*)");
  private static final AtomicInteger CATALOGS = new AtomicInteger();

  private Dialect() {}

  static boolean has(String release) {
    return SparkRelease.running().isAtLeast(release);
  }

  /** Skips the rest of a test, which uses syntax that came with a release. */
  static void assume(String release) {
    assumeTrue(has(release), "needs the syntax of Spark " + release);
  }

  /** A statement; on Spark 3.5 with the function for CALL, and a catalog for WITH (options). */
  static String statement(SparkFixture spark, String text) {
    if (has("4.0")) {
      return text;
    }
    return TABLE_WITH_OPTIONS
        .matcher(text)
        .replaceAll(table -> catalog(spark, table.group(2)) + table.group(1))
        .replaceFirst("^CALL ([\\w.]+)\\(", "SELECT * FROM vicinal_call('$1', ");
  }

  private static String catalog(SparkFixture spark, String options) {
    String name = "with_options_" + CATALOGS.incrementAndGet();
    spark.catalog(
        name,
        spark.uri(),
        OPTION
            .matcher(options)
            .results()
            .collect(Collectors.toMap(option -> option.group(1), option -> option.group(2))));
    return name;
  }

  /** Calls a method that earlier releases lack, so that the tests compile against them. */
  static Dataset<Row> call(Object target, String name, Object... arguments) {
    Method method =
        Arrays.stream(target.getClass().getMethods())
            .filter(each -> each.getName().equals(name))
            .filter(each -> each.getParameterCount() == arguments.length)
            .findFirst()
            .orElseThrow();
    Object result = ReflectionSupport.invokeMethod(method, target, arguments);
    return ((Dataset<?>) Objects.requireNonNull(result)).toDF();
  }

  /** Gives a session the distance that tests take for the true one. */
  static SparkSession withL2Distance(SparkSession session) {
    if (!has("4.2")) {
      UDF2<scala.collection.Seq<Float>, scala.collection.Seq<Float>, Float> l2 = Dialect::l2;
      session.udf().register("vector_l2_distance", l2, DataTypes.FloatType);
    }
    return session;
  }

  private static @Nullable Float l2(
      scala.collection.@Nullable Seq<Float> a, scala.collection.@Nullable Seq<Float> b) {
    if (a == null || b == null || a.contains(null) || b.contains(null)) {
      return null;
    }
    return (float)
        Math.sqrt(
            IntStream.range(0, a.size())
                .mapToDouble(i -> Math.pow(a.apply(i) - b.apply(i), 2))
                .sum());
  }
}
