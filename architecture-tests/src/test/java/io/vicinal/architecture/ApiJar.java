package io.vicinal.architecture;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.ClassFile;
import javassist.bytecode.MethodInfo;

/** Writes the signatures of public types as a jar without code, which is small enough to keep. */
final class ApiJar {
  private static final int VISIBLE = AccessFlag.PUBLIC | AccessFlag.PROTECTED;
  private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  private ApiJar() {}

  /**
   * Writes the public types that are offered, with the supertypes from which they inherit members.
   *
   * @param directories of compiled classes
   * @param offered tests the binary name of a type
   */
  static void write(List<Path> directories, Predicate<String> offered, Path jar)
      throws IOException {
    Map<String, ClassFile> compiled = read(directories);
    Map<String, ClassFile> kept = new TreeMap<>();
    compiled.values().stream()
        .filter(type -> offered.test(type.getName()) && isReachable(type, compiled))
        .forEach(type -> keep(type.getName(), compiled, kept));
    try (JarOutputStream entries = new JarOutputStream(Files.newOutputStream(jar))) {
      for (ClassFile type : kept.values()) {
        JarEntry entry = new JarEntry(type.getName().replace('.', '/') + ".class");
        entry.setTimeLocal(FIXED_TIME);
        entries.putNextEntry(entry);
        DataOutputStream bytes = new DataOutputStream(new BufferedOutputStream(entries));
        strip(type).write(bytes);
        bytes.flush();
      }
    }
  }

  private static Map<String, ClassFile> read(List<Path> directories) throws IOException {
    Map<String, ClassFile> types = new TreeMap<>();
    for (Path directory : directories) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
          try (DataInputStream bytes =
              new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            ClassFile type = new ClassFile(bytes);
            types.put(type.getName(), type);
          }
        }
      }
    }
    return types;
  }

  /** Whether a type is public, as are those that it is nested in. */
  private static boolean isReachable(ClassFile type, Map<String, ClassFile> compiled) {
    int nesting = type.getName().lastIndexOf('$');
    ClassFile outer = nesting < 0 ? null : compiled.get(type.getName().substring(0, nesting));
    return AccessFlag.isPublic(type.getAccessFlags())
        && (outer == null || isReachable(outer, compiled));
  }

  private static void keep(
      String name, Map<String, ClassFile> compiled, Map<String, ClassFile> kept) {
    ClassFile type = compiled.get(name);
    if (type != null && kept.put(name, type) == null) {
      keep(type.getSuperclass(), compiled, kept);
      Stream.of(type.getInterfaces()).forEach(each -> keep(each, compiled, kept));
    }
  }

  private static ClassFile strip(ClassFile type) {
    type.getFields().removeIf(field -> (field.getAccessFlags() & VISIBLE) == 0);
    type.getMethods().removeIf(method -> (method.getAccessFlags() & VISIBLE) == 0);
    type.getMethods().forEach(MethodInfo::removeCodeAttribute);
    // These point into the constant pool in ways that javassist does not follow when it compacts.
    type.removeAttribute("BootstrapMethods");
    type.removeAttribute("Record");
    type.compact();
    return type;
  }
}
