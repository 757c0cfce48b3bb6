package io.vicinal.spark.interop;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Lists as Scala's sequences, which Spark's plans are made of, and back. */
public final class Seqs {
  private Seqs() {}

  /** A copy of a list. */
  public static <T> Seq<T> of(List<? extends T> list) {
    return CollectionConverters.<T>asScala(List.<T>copyOf(list)).toList();
  }

  /** A sequence of some elements. */
  @SafeVarargs
  @SuppressWarnings("varargs") // The array is copied at once.
  public static <T> Seq<T> of(T... elements) {
    return of(List.of(elements));
  }

  /** The elements of one list, then those of another. */
  public static <T> Seq<T> concat(List<? extends T> first, List<? extends T> second) {
    return of(Stream.<T>concat(first.stream(), second.stream()).toList());
  }

  /** A copy of a map. */
  public static <K, V> scala.collection.immutable.Map<K, V> map(Map<K, V> map) {
    return scala.collection.immutable.Map.from(CollectionConverters.asScala(map));
  }

  /** A copy of a sequence. */
  public static <T> List<T> toList(scala.collection.Seq<T> seq) {
    return List.copyOf(CollectionConverters.asJava(seq));
  }
}
