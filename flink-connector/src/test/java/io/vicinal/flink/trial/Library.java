package io.vicinal.flink.trial;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.VectorRecord;
import io.vicinal.testkit.MockEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Edits documents at random, and checks scans of their chunks against every version so far. It
 * knows nothing of the chunker but that chunks without overlap add up to their text. Thread-safe.
 */
final class Library {
  private static final int DOCUMENTS = 60;

  /** A document after a change. Revisions count all changes, and a null body is a delete. */
  record Version(String doc, long revision, @Nullable String body) {
    String json() {
      return "{\"doc\": \"%s\", \"revision\": %d, \"body\": \"%s\"}"
          .formatted(doc, revision, requireNonNull(body).replace("\n", "\\n"));
    }
  }

  private final SplittableRandom random;
  private final boolean deletes;
  private final Map<String, NavigableMap<Long, Version>> versions = new TreeMap<>();

  /** Of each document, the oldest revision that explains all scans so far. */
  private final Map<String, Long> seen = new HashMap<>();

  private List<Version> lastSeen = List.of();
  private long revision;

  /** Has no documents yet. Without {@code deletes}, it empties them instead. */
  Library(SplittableRandom random, boolean deletes) {
    this.random = random;
    this.deletes = deletes;
    for (int i = 0; i < DOCUMENTS; i++) {
      String doc = "doc-" + i;
      versions.put(doc, new TreeMap<>(Map.of(0L, new Version(doc, 0, null))));
    }
  }

  /** Deletes, empties, shrinks, extends or edits one document. */
  synchronized Version edit() {
    String doc = "doc-" + random.nextInt(DOCUMENTS);
    String former = requireNonNullElse(latest(doc).body(), "");
    List<String> paragraphs = new ArrayList<>(former.lines().filter(p -> !p.isEmpty()).toList());
    int at = random.nextInt(paragraphs.size() + 1);
    int kind = random.nextInt(12);
    switch (kind) {
      case 0, 1 -> paragraphs.clear();
      case 2, 3 -> paragraphs.subList(at, paragraphs.size()).clear();
      case 4, 5, 6, 7 ->
          paragraphs.addAll(
              at, Stream.generate(this::paragraph).limit(random.nextInt(1, 12)).toList());
      default -> paragraphs.replaceAll(kept -> random.nextInt(5) == 0 ? paragraph() : kept);
    }
    String body = kind == 0 && deletes ? null : String.join("\n\n", paragraphs);
    Version version = new Version(doc, ++revision, body);
    history(doc).put(revision, version);
    return version;
  }

  /** The documents that exist now. */
  synchronized List<Version> present() {
    return versions.keySet().stream().map(this::latest).filter(it -> it.body() != null).toList();
  }

  synchronized long revision() {
    return revision;
  }

  /** The last revision that a scan has shown. */
  synchronized long newestSeen() {
    return seen.values().stream().max(Long::compare).orElse(0L);
  }

  /** Whether the last scan had the present documents, and no others. */
  synchronized boolean isAllSeen() {
    return lastSeen.equals(present());
  }

  /** Fails unless each document is one whole version, and no older one than in former scans. */
  synchronized void check(Collection<VectorRecord> scan) {
    Map<Object, List<VectorRecord>> found = scan.stream().collect(groupingBy(c -> get(c, "doc")));
    assertThat(found.keySet()).isSubsetOf(versions.keySet());
    List<Version> all = new ArrayList<>();
    for (String doc : versions.keySet()) {
      Collection<Version> possible = history(doc).tailMap(seen.getOrDefault(doc, 0L)).values();
      List<VectorRecord> chunks = found.getOrDefault(doc, List.of());
      Version shown =
          possible.stream()
              .filter(it -> chunks.isEmpty() ? it.body() == null : isOf(chunks.get(0), it))
              .findFirst()
              .orElseThrow(() ->
                  new AssertionError(
                      "%s is lost or older than revision %d: %s"
                          .formatted(doc, seen.get(doc), chunks)));
      checkWhole(shown, chunks);
      seen.put(doc, shown.revision());
      all.add(shown);
    }
    lastSeen = all.stream().filter(it -> it.body() != null).toList();
  }

  private static void checkWhole(Version version, List<VectorRecord> found) {
    List<VectorRecord> chunks =
        found.stream().sorted(Comparator.comparing(it -> (Integer) get(it, "chunk"))).toList();
    assertThat(chunks).as("the chunks of %s", version).allMatch(it -> isOf(it, version));
    assertThat(chunks.stream().map(Library::text).collect(joining(" ")))
        .as("the chunks of %s", version)
        .isEqualToNormalizingWhitespace(requireNonNullElse(version.body(), ""));
    for (VectorRecord chunk : chunks) {
      String text = text(chunk);
      assertThat(chunk.vectors().get("v"))
          .as("the vector of %s", chunk.id())
          .isEqualTo(text.isEmpty() ? null : DenseVector.of(MockEndpoint.vector(text)));
    }
  }

  private static boolean isOf(VectorRecord chunk, Version version) {
    return get(chunk, "revision").equals(version.revision());
  }

  private static String text(VectorRecord chunk) {
    return (String) chunk.attributes().getOrDefault("body", "");
  }

  private static Object get(VectorRecord chunk, String column) {
    return requireNonNull(chunk.attributes().get(column));
  }

  /** From a fraction of a chunk to several. */
  private String paragraph() {
    return random
        .ints(random.nextInt(1, 8), 0, 1_000_000)
        .mapToObj("Part %d needs oil."::formatted)
        .collect(joining(" "));
  }

  private Version latest(String doc) {
    return history(doc).lastEntry().getValue();
  }

  private NavigableMap<Long, Version> history(String doc) {
    return requireNonNull(versions.get(doc));
  }
}
