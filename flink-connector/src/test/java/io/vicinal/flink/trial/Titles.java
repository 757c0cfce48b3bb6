package io.vicinal.flink.trial;

import io.vicinal.api.RecordId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A table of titles whose changes go to several topics, each key to one. Thread safe. */
final class Titles {
  static final int ROWS = 60_000;

  /** The rows below this number never change, so a search knows what it must find. */
  static final int CONSTANT_ROWS = ROWS / 2;

  private final List<ChangeTopic> topics;
  private final SplittableRandom random;
  private final Map<RecordId, String> present = new HashMap<>();
  private int revision;

  /** Sends the first title of each row. */
  Titles(List<ChangeTopic> topics, SplittableRandom random) {
    this.topics = topics;
    this.random = random;
    for (int row = 0; row < ROWS; row++) {
      put(row, firstTitle(row));
    }
  }

  static String key(int row) {
    return "k" + row;
  }

  static String firstTitle(int row) {
    return "title " + row;
  }

  /** Deletes a random row, or gives it a title that no row has had. */
  synchronized void edit() {
    int row = random.nextInt(CONSTANT_ROWS, ROWS);
    if (random.nextInt(4) == 0) {
      present.remove(RecordId.of(key(row)));
      topics.get(row % topics.size()).send(key(row), null);
    } else {
      put(row, "revision " + revision++);
    }
  }

  /** The title of each key. */
  synchronized Map<RecordId, String> present() {
    return Map.copyOf(present);
  }

  private void put(int row, String title) {
    present.put(RecordId.of(key(row)), title);
    topics
        .get(row % topics.size())
        .send(key(row), "{\"doc\": \"%s\", \"title\": \"%s\"}".formatted(key(row), title));
  }
}
