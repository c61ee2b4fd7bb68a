package io.paceline.simulator.mutation;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reflective access to an engine object's private members. Every method throws {@link LinkageError}
 * if the requested member no longer exists.
 *
 * @param value the object, or a {@link Class} to access its constructor and static members
 */
public record Internals(Object value) {
  /** Returns a class by its name relative to {@code io.paceline.gossip.internal}. */
  public static Internals ofClass(String name) {
    try {
      return new Internals(Class.forName("io.paceline.gossip.internal." + name));
    } catch (ClassNotFoundException e) {
      throw new LinkageError("the engine has no class " + name, e);
    }
  }

  /** Reads a field, which must not be null. */
  public Internals get(String name) {
    try {
      return new Internals(requireNonNull(open(type().getDeclaredField(name)).get(value), name));
    } catch (ReflectiveOperationException e) {
      throw failure(name, e);
    }
  }

  /** Writes a field. */
  public void set(String name, Object next) {
    try {
      open(type().getDeclaredField(name)).set(value, unwrap(next)[0]);
    } catch (ReflectiveOperationException e) {
      throw failure(name, e);
    }
  }

  /** Calls a method and returns its result, or this object if the method is void. */
  public Internals call(String name, @Nullable Object... arguments) {
    return call(method(name), arguments);
  }

  /** Calls an already resolved method, which avoids repeated lookups in a loop. */
  public Internals call(Method method, @Nullable Object... arguments) {
    try {
      Object result = method.invoke(value, unwrap(arguments));
      return method.getReturnType() == void.class ? this : new Internals(requireNonNull(result));
    } catch (ReflectiveOperationException e) {
      throw failure(method.getName(), e);
    }
  }

  /** Looks up a method that is not overloaded. */
  public Method method(String name) {
    List<Method> named =
        Arrays.stream(type().getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .toList();
    if (named.size() != 1) {
      throw new LinkageError(type().getName() + " has " + named.size() + " methods " + name);
    }
    return open(named.get(0));
  }

  /** Calls the only constructor of a class. */
  public Internals create(@Nullable Object... arguments) {
    try {
      return new Internals(
          open(type().getDeclaredConstructors()[0]).newInstance(unwrap(arguments)));
    } catch (ReflectiveOperationException e) {
      throw failure("<init>", e);
    }
  }

  private Class<?> type() {
    return value instanceof Class<?> type ? type : value.getClass();
  }

  static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }

  private static @Nullable Object[] unwrap(@Nullable Object... arguments) {
    @Nullable Object[] values = new Object[arguments.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = arguments[i] instanceof Internals wrapped ? wrapped.value : arguments[i];
    }
    return values;
  }

  private LinkageError failure(String member, ReflectiveOperationException cause) {
    return new LinkageError("could not use " + type().getName() + "." + member, cause);
  }
}
