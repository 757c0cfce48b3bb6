package io.vicinal.tools.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.tools.anonymize.Rule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What an export hides. */
final class AnonymizeFlags {
  @Option(
      names = "--drop",
      paramLabel = "PATH",
      description =
          "Leave out a column, or a nested field such as address.street. This option and the other"
              + " anonymization rules are repeatable.")
  private List<String> dropped = new ArrayList<>();

  @Option(
      names = "--hash",
      paramLabel = "PATH",
      description = "Replace values by their HMAC-SHA256.")
  private List<String> hashed = new ArrayList<>();

  @Option(
      names = "--hash-key-file",
      paramLabel = "FILE",
      description = "File with the secret key for --hash, which must have at least 32 bytes.")
  private @Nullable Path keyFile;

  @Option(
      names = "--mask",
      paramLabel = "PATH[:lastN]",
      description =
          "Replace values with ****. With :lastN, the last N characters of a longer value are"
              + " kept.")
  private List<String> masked = new ArrayList<>();

  @Option(
      names = {"--generalize", "--generalise"},
      paramLabel = "PATH:STEP",
      description = "Round values down, as in age:10, born:year or zip:first3.")
  private List<String> generalized = new ArrayList<>();

  @Option(
      names = "--noise",
      paramLabel = "COLUMN:LEVEL",
      description =
          "Add noise to each vector, of about LEVEL times the vector's length. The vectors remain"
              + " identifiable.")
  private List<String> noisy = new ArrayList<>();

  List<Rule> rules() {
    if (hashed.isEmpty() != (keyFile == null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "expected both --hash PATH and --hash-key-file FILE, or neither; 'openssl rand -hex 32'"
              + " makes a key");
    }
    List<Rule> rules = new ArrayList<>(keyFile == null ? List.of() : Rule.hash(hashed, keyFile));
    dropped.forEach(each -> rules.add(Rule.drop(each)));
    masked.forEach(each -> rules.add(Rule.mask(each)));
    generalized.forEach(each -> rules.add(Rule.generalize(each)));
    noisy.forEach(each -> rules.add(Rule.noise(each)));
    return rules;
  }
}
