package io.paceline.http.internal.filter;

import io.paceline.http.internal.filter.Token.Kind;
import io.paceline.http.internal.regex.BoundedPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A recursive descent parser that compiles an expression into a predicate. The grammar is:
 *
 * <pre>
 * or    = and {"or" and}        and  = not {"and" not}
 * not   = "not" not | "(" or ")" | match
 * match = field ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value
 *       | field "is" ["not"] "empty"
 *       | value ["not"] "in" field
 * </pre>
 */
final class FilterParser<T> {
  /** The maximum nesting depth, which limits stack use. Real expressions are far shallower. */
  private static final int MAX_NESTING = 64;

  private final List<Token> tokens;
  private final FilterSchema<T> schema;
  private final BoundedPattern patterns = new BoundedPattern();
  private int next;
  private int nesting;

  private FilterParser(List<Token> tokens, FilterSchema<T> schema) {
    this.tokens = tokens;
    this.schema = schema;
  }

  static <T> Predicate<T> parse(String text, FilterSchema<T> schema) throws FilterException {
    FilterParser<T> parser = new FilterParser<>(FilterLexer.tokens(text), schema);
    Predicate<T> whole = parser.or();
    if (parser.peek().kind() != Kind.END) {
      throw parser.expected("\"and\", \"or\" or the end");
    }
    return whole;
  }

  // Operands are kept in lists, because a chain of a thousand would be as many nested calls.

  private Predicate<T> or() throws FilterException {
    List<Predicate<T>> operands = new ArrayList<>();
    do {
      operands.add(and());
    } while (skipWord("or"));
    return record -> anyGives(true, operands, record);
  }

  private Predicate<T> and() throws FilterException {
    List<Predicate<T>> operands = new ArrayList<>();
    do {
      operands.add(not());
    } while (skipWord("and"));
    return record -> !anyGives(false, operands, record);
  }

  private static <T> boolean anyGives(boolean result, List<Predicate<T>> operands, T record) {
    for (Predicate<T> operand : operands) {
      if (operand.test(record) == result) {
        return true;
      }
    }
    return false;
  }

  private Predicate<T> not() throws FilterException {
    if (++nesting > MAX_NESTING) {
      throw new FilterException("more than " + MAX_NESTING + " levels of parentheses and \"not\"");
    }
    Predicate<T> inner;
    if (skipWord("not")) {
      inner = not().negate();
    } else if (peek().isSign("(")) {
      inner = parenthesized();
    } else {
      inner = schema.predicate(match());
    }
    nesting--;
    return inner;
  }

  private Predicate<T> parenthesized() throws FilterException {
    next++;
    Predicate<T> inner = or();
    if (!peek().isSign(")")) {
      throw expected("\")\"");
    }
    next++;
    return inner;
  }

  private Match match() throws FilterException {
    Token first = value();
    if (peek().isSign("==") || peek().isSign("!=")) {
      return match(first, Operator.EQUAL, take().isSign("!="), value());
    }
    if (skipWord("is")) {
      boolean negative = skipWord("not");
      requireWord("empty");
      return new Match(selector(first), Operator.EMPTY, negative, "", patterns);
    }
    boolean negative = skipWord("not");
    if (skipWord("contains")) {
      return match(first, Operator.HAS, negative, value());
    }
    if (skipWord("matches")) {
      return match(first, Operator.MATCHES, negative, value());
    }
    if (skipWord("in")) {
      return match(value(), Operator.HAS, negative, first);
    }
    throw expected("\"==\", \"!=\", \"in\", \"contains\", \"matches\" or \"is\"");
  }

  private Match match(Token field, Operator operator, boolean negative, Token value)
      throws FilterException {
    return new Match(selector(field), operator, negative, value.text(), patterns);
  }

  private static List<String> selector(Token token) throws FilterException {
    if (token.kind() != Kind.WORD) {
      throw new FilterException(token.at() + ": " + token + " is not a field name");
    }
    return token.selector();
  }

  private Token value() throws FilterException {
    if (!peek().isValue()) {
      throw expected("a name or a value");
    }
    return take();
  }

  private Token peek() {
    return tokens.get(next);
  }

  private Token take() {
    return tokens.get(next++);
  }

  private boolean skipWord(String word) {
    boolean there = peek().isWord(word);
    next += there ? 1 : 0;
    return there;
  }

  private void requireWord(String word) throws FilterException {
    if (!skipWord(word)) {
      throw expected('"' + word + '"');
    }
  }

  private FilterException expected(String what) {
    return new FilterException(peek().at() + ": expected " + what + ", found " + peek());
  }
}
