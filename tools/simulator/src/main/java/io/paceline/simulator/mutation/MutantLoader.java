package io.paceline.simulator.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Loads a second, mutated copy of Paceline's classes, and runs simulations on that copy.
 * Thread-safe.
 */
public final class MutantLoader extends ClassLoader {
  private static final String OWN = "io.paceline.";

  private final List<Mutation> mutations;

  MutantLoader(List<Mutation> mutations) {
    super(MutantLoader.class.getClassLoader());
    this.mutations = mutations;
    mutations.forEach(this::requireFits);
  }

  /** Returns a loader for an engine with the given mechanisms removed. */
  public static MutantLoader without(Set<Mechanism> mechanisms) {
    return new MutantLoader(mechanisms.stream().flatMap(each -> each.removal().stream()).toList());
  }

  /**
   * Runs a task on the mutated classes. The task and its result are copied between the class
   * loaders, so they must consist of records, enums, lists and JDK value types, without nulls.
   */
  // Safe because the result is copied back to the caller's class loader.
  @SuppressWarnings("unchecked")
  public <T> T run(Supplier<T> task) {
    try {
      return (T) copy(((Supplier<?>) copy(task, this)).get(), getParent());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("could not copy " + task + " or its result", e);
    }
  }

  private static Object copy(Object value, ClassLoader target) throws ReflectiveOperationException {
    if (value instanceof List<?> list) {
      List<Object> copies = new ArrayList<>();
      for (Object element : list) {
        copies.add(copy(element, target));
      }
      return copies;
    }
    if (value instanceof Enum<?> constant) {
      Class<?> type = target.loadClass(constant.getDeclaringClass().getName());
      return new Internals(type).get(constant.name()).value();
    }
    // This throws if the value is a lambda.
    Class<?> type = target.loadClass(value.getClass().getName());
    if (type.isInstance(value)) {
      return value;
    }
    if (!type.isRecord()) {
      throw new InstantiationException(type.getName() + " is not a record");
    }
    List<Class<?>> types = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      types.add(component.getType());
      values.add(copy(new Internals(value).get(component.getName()).value(), target));
    }
    return Internals.open(type.getDeclaredConstructor(types.toArray(Class<?>[]::new)))
        .newInstance(values.toArray());
  }

  /**
   * Applies the mutation eagerly. If it failed to apply mid-run, the error would be mistaken for a
   * detected bug.
   */
  private void requireFits(Mutation wanted) {
    try {
      loadClass(wanted.className());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("the mutation no longer applies: " + wanted, e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(OWN)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : define(name);
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    byte[] classFile = classFile(name);
    for (Mutation mutation : mutations) {
      if (name.equals(mutation.className())) {
        classFile = mutation.apply(classFile);
      }
    }
    return defineClass(name, classFile, 0, classFile.length);
  }

  private byte[] classFile(String name) throws ClassNotFoundException {
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
