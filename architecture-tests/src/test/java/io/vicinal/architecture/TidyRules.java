package io.vicinal.architecture;

import com.sun.source.tree.Tree;
import io.vicinal.architecture.SourceFile.MethodSource;
import io.vicinal.architecture.SourceFile.TypeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;

/** Rules for one source file: each returns what offends, named, with what would be right. */
final class TidyRules {
  static final int LINE_LENGTH = 100;
  static final int METHOD_LINES = 70;
  static final int PARAMETERS = 7;

  /** Kernels, codecs and tables that are one thing, however long. */
  static final Map<String, String> LONG_METHODS =
      Map.of(
          "RestErrorsTest.records", "a table of requests and their answers",
          "VectorTileKernels.products8", "a kernel, whose 16 sums are each a register");

  /** Records with more components, and why. */
  static final Map<String, String> WIDE_RECORDS =
      Map.ofEntries(
          Map.entry("CollectionJson", "the body of a request, whose keys are its parameters"),
          Map.entry(
              "DatabaseOptions", "options of a database, each with a method that changes it alone"),
          Map.entry(
              "EngineOptions", "options of an engine, each with a method that changes it alone"),
          Map.entry("HybridSearchRequest", "the body of a request, whose keys are its parameters"),
          Map.entry("FusedRequest", "a search, with a method for each component that changes it"),
          Map.entry("JobResponse", "the body of an answer, whose keys are its parameters"),
          Map.entry("ModelChangeRequest", "the body of a request, whose keys are its parameters"),
          Map.entry("FlightScanRequest", "the body of a request, whose keys are its parameters"),
          Map.entry("TransactionState", "what a manifest records of a log, beside the rows"),
          Map.entry("StorageOptions", "options of storage, each with a method that changes it"),
          Map.entry(
              "HybridSearchRequest.BranchJson",
              "a part of a request, whose keys are its parameters"),
          Map.entry("RestSearchRequest", "the body of a request, whose keys are its parameters"),
          Map.entry("SearchOptions", "the same without its query vectors"),
          Map.entry(
              "SearchRequest", "a search, with a method for each component that changes it alone"),
          Map.entry(
              "ShardedOptions", "options of a database, each with a method that changes it alone"),
          Map.entry("CollectionJson.VectorFieldJson", "a part of that body"),
          Map.entry(
              "VectorField",
              "a field, with a method for each optional component that changes it alone"));

  /** Types whose get methods do more than return, and what. */
  static final Map<String, String> MOVING =
      Map.of("ChecksummedInput", "reads and moves on, as a ByteBuffer does");

  private static final Pattern BANNED_NAME = Pattern.compile(".*(Utils?|Helpers?|Managers?|Impl)");
  private static final Pattern GETTER = Pattern.compile("get[A-Z].*");
  private static final Pattern PACKAGE =
      Pattern.compile("(?m)^(?:package|import(?: static)?) ([a-z0-9.]+)(?:;|\\.[A-Z])");
  // In two parts, so that this file passes.
  private static final Pattern UNFINISHED =
      Pattern.compile("\\b(TO" + "DO|FIX" + "ME|X" + "XX)\\b|/wo" + "rk/");

  private TidyRules() {}

  static List<String> longLines(SourceFile file) {
    List<String> offenders = new ArrayList<>();
    List<String> lines = file.lines();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      boolean free = line.startsWith("import ") || line.contains("://");
      if (line.codePointCount(0, line.length()) > LINE_LENGTH && !free) {
        offenders.add(file.path() + ":" + (i + 1) + " has " + line.length() + " characters");
      }
    }
    return offenders;
  }

  static List<String> unfinishedWork(SourceFile file) {
    List<String> offenders = new ArrayList<>();
    List<String> lines = file.lines();
    for (int i = 0; i < lines.size(); i++) {
      if (UNFINISHED.matcher(lines.get(i)).find()) {
        offenders.add(file.path() + ":" + (i + 1) + ": " + lines.get(i).strip());
      }
    }
    return offenders;
  }

  static List<String> longMethods(SourceFile file) {
    return file.methods().stream()
        .filter(method -> method.lines() > METHOD_LINES)
        .filter(method -> !LONG_METHODS.containsKey(method.place()))
        .map(method -> file.path() + ": " + method.place() + " has " + method.lines() + " lines")
        .toList();
  }

  static List<String> manyParameters(SourceFile file) {
    return file.methods().stream()
        .filter(method -> method.parameterTypes().size() > PARAMETERS)
        .filter(method -> !WIDE_RECORDS.containsKey(method.type().name()))
        .filter(method -> !method.annotations().contains("Override"))
        .map(method ->
            file.path()
                + ": "
                + method.place()
                + " takes "
                + method.parameterTypes().size()
                + " parameters; a record could hold those that belong together")
        .toList();
  }

  static List<String> bannedNames(SourceFile file) {
    return file.types().stream()
        .filter(type -> BANNED_NAME.matcher(type.name()).matches())
        .map(type -> file.path() + ": " + type.name() + "; name the duty")
        .toList();
  }

  /** Accessors of ours are named after what they return; overriding foreign ones is no choice. */
  static List<String> getters(SourceFile file) {
    return file.methods().stream()
        .filter(MethodSource::isPublic)
        .filter(method -> GETTER.matcher(method.name()).matches())
        .filter(method -> method.parameterTypes().isEmpty())
        .filter(method -> !MOVING.containsKey(method.type().name()))
        .filter(method -> !method.annotations().contains("Override"))
        .map(method -> file.path() + ": " + method.place() + "(); drop the 'get'")
        .toList();
  }

  /** Callers in other packages cannot read what true means. */
  static List<String> flags(SourceFile file) {
    return file.methods().stream()
        .filter(MethodSource::isPublic)
        .filter(method -> method.type().isPublic() && !method.type().nested())
        .filter(method -> !method.annotations().contains("Override"))
        .filter(method -> !method.name().equals("<init>"))
        .filter(method -> method.parameterTypes().contains("boolean"))
        .map(method -> file.path() + ": " + method.place() + "; an enum or two methods say more")
        .toList();
  }

  static List<String> undocumentedTypes(SourceFile file) {
    return file.types().stream()
        .filter(type -> type.isPublic() && !type.documented() && isReachable(file, type))
        .map(type -> file.path() + ": " + type.name() + "; say what it does")
        .toList();
  }

  private static boolean isReachable(SourceFile file, TypeSource type) {
    String top = type.name().split("\\.", 2)[0];
    return file.types().stream().anyMatch(each -> each.name().equals(top) && each.isPublic());
  }

  /** Classes named Abstract are for those who share one, so there are several. */
  static List<String> lonelyParents(List<SourceFile> files) {
    List<String> offenders = new ArrayList<>();
    for (SourceFile file : files) {
      for (TypeSource type : file.types()) {
        if (type.name().startsWith("Abstract") && type.kind() == Tree.Kind.CLASS) {
          long children =
              files.stream()
                  .flatMap(each -> each.types().stream())
                  .filter(each -> type.name().equals(withoutParameters(each)))
                  .count();
          if (children < 2) {
            offenders.add(file.path() + " has " + children + " children; merge it with its child");
          }
        }
      }
    }
    return offenders;
  }

  /** Lists the packages that remain when those outside every circle of imports are peeled off. */
  static List<String> circularImports(List<SourceFile> files) {
    Map<String, Set<String>> imports = new TreeMap<>();
    for (SourceFile file : files) {
      List<String> named =
          PACKAGE.matcher(file.text()).results().map(each -> each.group(1)).toList();
      imports.computeIfAbsent(named.get(0), own -> new TreeSet<>()).addAll(named);
    }
    imports.forEach((own, others) -> others.remove(own));
    int before;
    do {
      before = imports.size();
      imports.values().forEach(others -> others.retainAll(imports.keySet()));
      imports.values().removeIf(Set::isEmpty);
      imports.keySet().retainAll(imports.values().stream().flatMap(Set::stream).toList());
    } while (imports.size() < before);
    return imports.entrySet().stream()
        .map(each -> each.getKey() + " imports " + each.getValue())
        .toList();
  }

  /** Files that nothing else names, but for those that are started. */
  static List<String> unreferenced(List<SourceFile> files, Map<String, Set<String>> words) {
    List<String> offenders = new ArrayList<>();
    for (SourceFile file : files) {
      String name = file.simpleName();
      if (file.test() || name.equals("package-info")) {
        continue;
      }
      boolean referenced =
          words.entrySet().stream()
              .anyMatch(
                  each -> each.getValue().contains(name) && !each.getKey().equals(file.path()));
      if (!referenced && !isStarted(file)) {
        offenders.add(file.path() + " is named nowhere; delete it");
      }
    }
    return offenders;
  }

  private static boolean isStarted(SourceFile file) {
    return file.methods().stream()
        .anyMatch(method ->
            method.name().equals("main")
                && method.modifiers().containsAll(Set.of(Modifier.PUBLIC, Modifier.STATIC)));
  }

  private static String withoutParameters(TypeSource type) {
    String extended = type.extended();
    return extended == null ? "" : extended.replaceAll("<.*", "");
  }
}
