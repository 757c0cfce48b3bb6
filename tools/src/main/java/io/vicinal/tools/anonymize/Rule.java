package io.vicinal.tools.anonymize;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TypeText;
import io.vicinal.api.VicinalException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One flag of an export: which values, and what becomes of them. */
public final class Rule {
  private static final Pattern MASK = Pattern.compile("(.+):last([0-9]{1,6})", Pattern.DOTALL);
  private static final int MOST_NOISE = 10;

  private final String flag;
  private final String path;
  private final Treatment treatment;

  private Rule(String flag, String path, Treatment treatment) {
    this.flag = flag;
    this.path = path;
    this.treatment = treatment;
  }

  /** {@code --drop PATH}. */
  public static Rule drop(String path) {
    return new Rule("--drop " + path, path, new Treatment.Drop());
  }

  /** Each {@code --hash PATH}. The file is read once, so it may be a pipe. */
  public static List<Rule> hash(List<String> paths, Path keyFile) {
    KeyedHash hash = KeyedHash.withKeyIn(keyFile);
    return paths.stream().map(path -> new Rule("--hash " + path, path, hash)).toList();
  }

  /** {@code --mask PATH[:lastN]}. */
  public static Rule mask(String text) {
    Matcher partial = MASK.matcher(text);
    return partial.matches()
        ? new Rule("--mask " + text, partial.group(1), new Mask(Integer.parseInt(partial.group(2))))
        : new Rule("--mask " + text, text, new Mask(0));
  }

  /** {@code --generalize PATH:STEP}. */
  public static Rule generalize(String text) {
    return withArgument("--generalize", text, Generalization::parse, Generalization.STEPS);
  }

  /** {@code --noise COLUMN:LEVEL}. */
  public static Rule noise(String text) {
    return withArgument(
        "--noise",
        text,
        argument ->
            Optional.of(argument)
                .filter(number -> number.matches("[0-9]*\\.?[0-9]+"))
                .map(Double::valueOf)
                .filter(level -> level > 0 && level <= MOST_NOISE)
                .map(VectorNoise::new),
        "expected a level above 0 and up to " + MOST_NOISE + ", as in embedding:0.5");
  }

  private static Rule withArgument(
      String option,
      String text,
      Function<String, Optional<? extends Treatment>> parser,
      String expected) {
    String flag = option + " " + text;
    int colon = text.lastIndexOf(':');
    Treatment treatment =
        parser
            .apply(colon < 0 ? "" : text.substring(colon + 1))
            .orElseThrow(() -> invalid(flag, expected));
    return new Rule(flag, text.substring(0, colon), treatment);
  }

  String path() {
    return path;
  }

  Treatment treatment() {
    return treatment;
  }

  boolean drops() {
    return treatment instanceof Treatment.Drop;
  }

  boolean hashes() {
    return treatment instanceof KeyedHash;
  }

  /** What it does with values of a type that is not nested. */
  Rewrite ofScalar(AttributeType type) {
    if (!(treatment instanceof Treatment.OfScalars scalars)) {
      throw invalid("not for " + TypeText.format(type) + "; expected a column of dense vectors");
    }
    try {
      return scalars.of(type);
    } catch (IllegalArgumentException e) {
      throw invalid("not for " + TypeText.format(type) + "; " + e.getMessage());
    }
  }

  /** The error of a path that leads nowhere, maybe because a mistyped ':lastN' is part of it. */
  VicinalException notFound(String problem) {
    int colon = path.lastIndexOf(':');
    return treatment.equals(new Mask(0)) && colon >= 0 && !path.endsWith("`")
        ? invalid(
            "'%s' is not ':lastN', as in card:last4, so it was read as part of the name: %s"
                .formatted(path.substring(colon), problem))
        : invalid(problem);
  }

  /** An error that names this rule. */
  VicinalException invalid(String problem) {
    return invalid(flag, problem);
  }

  private static VicinalException invalid(String flag, String problem) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, flag + ": " + problem);
  }

  @Override
  public String toString() {
    return flag;
  }
}
