package io.paceline.system.applications;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Finds each class, method and field that Paceline's libraries refer to and that a class path
 * lacks. Running a program would only reveal those on the code paths that it executes.
 */
final class Linkage {
  /** The JDK, Paceline, and annotations for the compiler. */
  private static final String UNCHECKED = "(\\[|java/|io/paceline/|com/google/auto/value/).*";

  /** The packages of optional dependencies, which are checked if the class path has them. */
  private static final List<String> OPTIONAL = List.of("io/micrometer/core/", "javax/jmdns/");

  /** Constant pool tags (JVMS section 4.4). */
  private static final int UTF8 = 1,
      LONG = 5,
      DOUBLE = 6,
      CLASS = 7,
      FIELD = 9,
      INTERFACE_METHOD = 11;

  private record Constant(int tag, String text, int first, int second) {}

  private final ClassLoader loader;
  private final Map<Class<?>, Set<String>> membersByClass = new HashMap<>();
  private final Set<String> missing = new TreeSet<>();

  private Linkage(ClassLoader loader) {
    this.loader = loader;
  }

  /** Returns a line of the form "CLASS FILE needs REFERENCE" for each unresolved reference. */
  static Set<String> unresolved(List<String> jars) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String jar : jars) {
      urls.add(Path.of(jar).toUri().toURL());
    }
    // The default parent would supply the libraries of this test.
    ClassLoader jdk = ClassLoader.getPlatformClassLoader();
    try (var loader = new URLClassLoader(urls.toArray(URL[]::new), jdk)) {
      var linkage = new Linkage(loader);
      for (String jar : jars) {
        // The Spring adapter refers to optional parts of Spring, and to both of its versions.
        if (jar.matches(".*/io/paceline/(?!paceline-spring/).*")) {
          linkage.checkJar(jar);
        }
      }
      return linkage.missing;
    }
  }

  private void checkJar(String path) throws IOException {
    try (var jar = new JarFile(path)) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().matches("io/.*\\.class")) {
          try (var in = new DataInputStream(jar.getInputStream(entry))) {
            checkClass(entry.getName(), constants(in));
          }
        }
      }
    }
  }

  private void checkClass(String user, Constant[] pool) {
    for (Constant each : pool) {
      if (each == null
          || (each.tag != CLASS && (each.tag < FIELD || each.tag > INTERFACE_METHOD))) {
        continue;
      }
      String owner = pool[each.tag == CLASS ? each.first : pool[each.first].first].text;
      if (owner.matches(UNCHECKED) || isOfAbsentOption(owner)) {
        continue;
      }
      try {
        Class<?> type = Class.forName(owner.replace('/', '.'), false, loader);
        if (each.tag != CLASS) {
          String member = pool[pool[each.second].first].text + pool[pool[each.second].second].text;
          if (!members(type).contains(member)) {
            missing.add(user + " needs " + owner + "." + member);
          }
        }
      } catch (ClassNotFoundException | LinkageError e) {
        missing.add(user + " needs " + owner + ": " + e);
      }
    }
  }

  private boolean isOfAbsentOption(String type) {
    return OPTIONAL.stream().anyMatch(it -> type.startsWith(it) && loader.getResource(it) == null);
  }

  /** The names and descriptors of declared and inherited members. */
  private Set<String> members(Class<?> type) {
    Set<String> members = membersByClass.get(type);
    if (members == null) {
      members = new HashSet<>();
      for (Class<?> parent : type.getInterfaces()) {
        members.addAll(members(parent));
      }
      if (type != Object.class) {
        Class<?> parent = type.getSuperclass();
        members.addAll(members(parent == null ? Object.class : parent));
      }
      members.removeIf(member -> member.startsWith("<init>"));
      for (Constructor<?> each : type.getDeclaredConstructors()) {
        members.add("<init>" + descriptor(void.class, each.getParameterTypes()));
      }
      for (Method each : type.getDeclaredMethods()) {
        members.add(each.getName() + descriptor(each.getReturnType(), each.getParameterTypes()));
      }
      for (Field each : type.getDeclaredFields()) {
        members.add(each.getName() + each.getType().descriptorString());
      }
      membersByClass.put(type, members);
    }
    return members;
  }

  private static String descriptor(Class<?> result, Class<?>[] parameters) {
    return MethodType.methodType(result, parameters).descriptorString();
  }

  private static Constant[] constants(DataInputStream in) throws IOException {
    in.skipNBytes(8); // the magic number and the version
    Constant[] pool = new Constant[in.readUnsignedShort()];
    for (int i = 1; i < pool.length; i++) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case UTF8 -> pool[i] = new Constant(tag, in.readUTF(), 0, 0);
        case LONG, DOUBLE -> {
          in.skipNBytes(8);
          i++; // it takes two entries
        }
        case 15 -> in.skipNBytes(3); // a method handle, which points to a member
        case CLASS, 8, 16, 19, 20 -> pool[i] = new Constant(tag, "", in.readUnsignedShort(), 0);
        default -> pool[i] = new Constant(tag, "", in.readUnsignedShort(), in.readUnsignedShort());
      }
    }
    return pool;
  }
}
