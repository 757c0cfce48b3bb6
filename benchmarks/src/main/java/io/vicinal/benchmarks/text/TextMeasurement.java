package io.vicinal.benchmarks.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.TextAnalyzer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Drives one engine by lines from the standard input, and answers each with one line.
 *
 * <pre>
 * load FILE            its lines are the texts
 * any|all|phrase FILE  its lines are queries; answers in JSON the thread's CPU nanoseconds, and
 *                      the numbers of each query's ten best texts. The operator may be followed
 *                      by +prefix or +fuzzy
 * </pre>
 */
public final class TextMeasurement {
  private static final int K = 10;

  private TextMeasurement() {}

  /** Takes {@code lucene} or the label of an analyzer of Vicinal, and the folder of the index. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[1]);
    try (TextEngine engine =
            arguments[0].equals("lucene")
                ? new LuceneText(folder)
                : new VicinalText(folder, TextAnalyzer.of(arguments[0]));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        String[] words = line.split(" ", 2);
        try (Stream<String> lines = Files.lines(Path.of(words[1]))) {
          System.out.println(answer(engine, words[0], lines));
        }
      }
    }
  }

  private static String answer(TextEngine engine, String command, Stream<String> lines)
      throws IOException {
    if (command.equals("load")) {
      engine.load(lines.iterator());
      return "loaded";
    }
    List<MatchQuery> queries = lines.map(text -> query(command, text)).toList();
    List<List<Long>> found = new ArrayList<>();
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    for (MatchQuery query : queries) {
      found.add(engine.search(query, K));
    }
    return "[" + (threads.getCurrentThreadCpuTime() - start) + ", " + found + "]";
  }

  private static MatchQuery query(String command, String text) {
    List<String> words = List.of(command.toUpperCase(Locale.ROOT).split("\\+", -1));
    return new MatchQuery(
        text,
        MatchQuery.Operator.valueOf(words.get(0)),
        Optional.empty(),
        words.contains("PREFIX"),
        words.contains("FUZZY"));
  }
}
