package io.paceline.http.internal.filter;

import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.internal.json.GoBoolean;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** A filterable field, which turns a {@link Match} into a predicate on records. */
@FunctionalInterface
interface FilterField<T> {
  /**
   * Builds the predicate for a comparison on this field.
   *
   * @param below the match with this field's name stripped from its selector
   * @param whole the original match, for error messages
   */
  Predicate<T> predicate(Match below, Match whole) throws FilterException;

  static <T> FilterField<T> text(Function<T, String> value) {
    return (below, whole) -> {
      requireEnd(below, whole);
      Predicate<String> test = ofText(whole);
      return record -> test.test(value.apply(record));
    };
  }

  static <T> FilterField<T> number(ToLongFunction<T> value) {
    return (below, whole) -> {
      requireEnd(below, whole);
      requireEquality(whole);
      long wanted = number(whole);
      return signed(whole, record -> value.applyAsLong(record) == wanted);
    };
  }

  static <T> FilterField<T> flag(Predicate<T> value) {
    return (below, whole) -> {
      requireEnd(below, whole);
      requireEquality(whole);
      boolean wanted = flag(whole);
      return signed(whole, record -> value.test(record) == wanted);
    };
  }

  /** Creates a field for a list of strings. */
  static <T> FilterField<T> texts(Function<T, ? extends Collection<String>> value) {
    return (below, whole) -> {
      requireEnd(below, whole);
      return ofCollection(whole, value);
    };
  }

  /**
   * Creates a field for a map of strings. A missing key is treated as empty and is not equal to any
   * value.
   */
  static <T> FilterField<T> map(Function<T, Map<String, String>> value) {
    return (below, whole) -> {
      if (below.selector().isEmpty()) {
        return ofCollection(whole, record -> value.apply(record).keySet());
      }
      String key = String.join(".", below.selector());
      Predicate<String> test = ofText(whole);
      boolean ifAbsent = (whole.operator() == Operator.EMPTY) != whole.negated();
      return record -> {
        String text = value.apply(record).get(key);
        return text == null ? ifAbsent : test.test(text);
      };
    };
  }

  /** Creates a field for a list of records. The field matches if any record does. */
  static <T, E> FilterField<T> any(Function<T, List<E>> value, FilterSchema<E> elements) {
    return (below, whole) -> {
      if (!below.selector().isEmpty()) {
        Predicate<E> test = elements.predicate(below, whole);
        return record -> value.apply(record).stream().anyMatch(test);
      }
      if (whole.operator() != Operator.EMPTY) {
        throw whole.unsuitable();
      }
      return signed(whole, record -> value.apply(record).isEmpty());
    };
  }

  private static Predicate<String> ofText(Match match) throws FilterException {
    String wanted = match.value();
    Predicate<String> test =
        switch (match.operator()) {
          case EQUAL -> wanted::equals;
          case HAS -> text -> text.contains(wanted);
          case EMPTY -> String::isEmpty;
          case MATCHES -> pattern(match);
        };
    return signed(match, test);
  }

  private static Predicate<String> pattern(Match match) throws FilterException {
    try {
      return match.patterns().compile(match.value());
    } catch (IllegalArgumentException e) {
      throw new FilterException(
          "Failed to compile regular expression \"%s\": %s"
              .formatted(DisplayText.excerpt(match.value()), e.getMessage()));
    }
  }

  private static <T> Predicate<T> ofCollection(
      Match match, Function<T, ? extends Collection<String>> value) throws FilterException {
    return switch (match.operator()) {
      case HAS -> signed(match, record -> value.apply(record).contains(match.value()));
      case EMPTY -> signed(match, record -> value.apply(record).isEmpty());
      default -> throw match.unsuitable();
    };
  }

  private static <T> Predicate<T> signed(Match match, Predicate<T> positive) {
    return match.negated() ? positive.negate() : positive;
  }

  private static void requireEnd(Match below, Match whole) throws FilterException {
    if (!below.selector().isEmpty()) {
      throw FilterSchema.unknown(whole);
    }
  }

  private static void requireEquality(Match whole) throws FilterException {
    if (whole.operator() != Operator.EQUAL) {
      throw whole.unsuitable();
    }
  }

  private static long number(Match whole) throws FilterException {
    try {
      return Long.parseLong(whole.value());
    } catch (NumberFormatException _) {
      throw coerce(whole, "ParseInt");
    }
  }

  private static boolean flag(Match whole) throws FilterException {
    return GoBoolean.parse(whole.value()).orElseThrow(() -> coerce(whole, "ParseBool"));
  }

  /**
   * Creates the exception for a value that cannot be converted. The message matches Consul's, which
   * comes from Go's strconv package.
   */
  private static FilterException coerce(Match whole, String function) {
    String value = '"' + whole.value() + '"';
    String selector = '"' + whole.prefix(whole.selector().size()) + '"';
    return new FilterException(
        "Failed to coerce value %s for selector %s: strconv.%s: parsing %s: invalid syntax"
            .formatted(value, selector, function, value));
  }
}
