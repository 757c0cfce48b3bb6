package io.vicinal.core;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Changed copies of maps that are read without a lock. */
final class SortedMaps {
  private SortedMaps() {}

  static <T> SortedMap<String, T> with(SortedMap<String, T> map, String name, T value) {
    SortedMap<String, T> more = new TreeMap<>(map);
    more.put(name, value);
    return Collections.unmodifiableSortedMap(more);
  }

  static <T> SortedMap<String, T> without(SortedMap<String, T> map, String name) {
    SortedMap<String, T> fewer = new TreeMap<>(map);
    fewer.remove(name);
    return Collections.unmodifiableSortedMap(fewer);
  }
}
