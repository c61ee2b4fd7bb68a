package io.paceline.catalog.internal.eligibility;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceEntry;
import io.paceline.common.internal.validation.DisplayText;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A filter that knows its conditions. Filters with equal conditions are equal, so a chooser can
 * reuse their results, and an error can name what excluded the instances. Immutable.
 */
public final class EntryFilter implements Predicate<ServiceEntry> {
  /** The filter without conditions. */
  public static final EntryFilter ALL = new EntryFilter(List.of());

  /** A condition whose rule follows from its name and value, so only those decide equality. */
  private record Field(String name, String value, Predicate<ServiceEntry> rule)
      implements Predicate<ServiceEntry> {
    @Override
    public boolean test(ServiceEntry entry) {
      return rule.test(entry);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Field that && name.equals(that.name) && value.equals(that.value);
    }

    @Override
    public int hashCode() {
      return 31 * name.hashCode() + value.hashCode();
    }
  }

  /** Each is a {@link Field}, or a predicate of the application. */
  private final List<Predicate<? super ServiceEntry>> conditions;

  private EntryFilter(List<Predicate<? super ServiceEntry>> conditions) {
    this.conditions = conditions;
  }

  /** Returns a filter whose {@code rule} tests that the field has the value. */
  public static EntryFilter of(String field, String value, Predicate<ServiceEntry> rule) {
    return new EntryFilter(List.of(new Field(field, requireNonNull(value, field), rule)));
  }

  @Override
  public boolean test(ServiceEntry entry) {
    for (Predicate<? super ServiceEntry> condition : conditions) {
      if (!condition.test(entry)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public EntryFilter and(Predicate<? super ServiceEntry> other) {
    List<Predicate<? super ServiceEntry>> more =
        other instanceof EntryFilter known ? known.conditions : List.of(other);
    return new EntryFilter(Stream.concat(conditions.stream(), more.stream()).toList());
  }

  /** Names the conditions that reject any of the entries, such as {@code tag=prod}. */
  public Stream<String> describeUnmet(List<ServiceEntry> entries) {
    return conditions.stream()
        .filter(condition -> !entries.stream().allMatch(condition))
        .map(
            condition ->
                condition instanceof Field(String name, String value, _)
                    ? DisplayText.excerpt(name + "=" + value)
                    : "the chooser's filter")
        .distinct();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof EntryFilter that && conditions.equals(that.conditions);
  }

  @Override
  public int hashCode() {
    return conditions.hashCode();
  }
}
