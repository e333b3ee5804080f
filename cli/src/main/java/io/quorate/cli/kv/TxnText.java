package io.quorate.cli.kv;

import io.quorate.cli.option.Deletions;
import io.quorate.cli.text.Quantities;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Relation;
import io.quorate.client.Compare.Target;
import io.quorate.client.DeleteOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses transactions from text: conditions such as {@code version(k) = 0}, and actions such as
 * {@code put k v}. Pure.
 */
final class TxnText {
  private static final Pattern CONDITION = Pattern.compile(
      "(\\w+)\\s*\\(\\s*(\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^\\s)]+)\\s*\\)\\s*(==|=|!=|<|>)\\s*(.+)");

  private TxnText() {}

  /** Parses the values of options. Each text is one condition or action. */
  static Txn of(List<String> when, List<String> then, List<String> otherwise) {
    return new Txn(
        when.stream().map(TxnText::condition).toList(),
        then.stream().map(TxnText::action).toList(),
        otherwise.stream().map(TxnText::action).toList());
  }

  /**
   * Parses a text in etcdctl's format: lines of conditions, an empty line, actions, an empty line,
   * and the actions otherwise.
   */
  static Txn of(String text) {
    List<List<String>> paragraphs = new ArrayList<>();
    paragraphs.add(new ArrayList<>());
    for (String line : text.split("\\R", -1)) {
      if (line.isBlank()) {
        paragraphs.add(new ArrayList<>());
      } else if (!line.stripLeading().startsWith("#")) {
        paragraphs.get(paragraphs.size() - 1).add(line);
      }
    }
    if (paragraphs.stream().skip(3).anyMatch(paragraph -> !paragraph.isEmpty())) {
      throw new IllegalArgumentException(
          "a transaction has three paragraphs (conditions, then, else), not more");
    }
    while (paragraphs.size() < 3) {
      paragraphs.add(List.of());
    }
    return of(paragraphs.get(0), paragraphs.get(1), paragraphs.get(2));
  }

  private static Compare condition(String text) {
    Matcher parts = CONDITION.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a condition: use for example version(KEY) = 0 or"
              + " value(KEY) = \"TEXT\", with version, create, mod, lease or value, and =, !=, < or >");
    }
    Target target = target(parts.group(1), text);
    List<Bytes> key = ShellTokenizer.of(parts.group(2));
    List<Bytes> operand = ShellTokenizer.of(parts.group(4));
    if (key.size() != 1 || operand.size() != 1) {
      throw new IllegalArgumentException(
          "'" + text + "' compares one key with one value: quote text with spaces");
    }
    return new Compare(
        KeyRange.single(key.get(0)),
        target,
        relation(parts.group(3)),
        target == Target.VALUE ? 0 : number(operand.get(0), text),
        target == Target.VALUE ? operand.get(0) : Bytes.EMPTY);
  }

  private static Target target(String name, String text) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "version", "ver" -> Target.VERSION;
      case "create", "c" -> Target.CREATE_REVISION;
      case "mod", "m" -> Target.MOD_REVISION;
      case "lease" -> Target.LEASE;
      case "value", "val" -> Target.VALUE;
      default ->
        throw new IllegalArgumentException(
            "'" + text + "' compares " + name + ": use version, create, mod, lease or value");
    };
  }

  private static Relation relation(String sign) {
    return switch (sign) {
      case "!=" -> Relation.NOT_EQUAL;
      case "<" -> Relation.LESS;
      case ">" -> Relation.GREATER;
      default -> Relation.EQUAL;
    };
  }

  private static long number(Bytes word, String text) {
    try {
      return Long.parseLong(word.toUtf8());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + word + "' in '" + text + "' is not a number", e);
    }
  }

  private static TxnOp action(String text) {
    List<Bytes> words = new ArrayList<>(ShellTokenizer.of(text));
    String verb = words.isEmpty() ? "" : words.remove(0).toUtf8().toLowerCase(Locale.ROOT);
    return (verb.equals("get") || verb.equals("del")
            ? select(verb.equals("get"), words, text)
            : write(verb, words, text))
        .orElseThrow(
            () -> new IllegalArgumentException(
                "'" + text
                    + "' is not an action: use put KEY VALUE [--ttl TIME | --keep-deadline], add, min or max KEY NUMBER, append PREFIX VALUE [--ttl TIME],"
                    + " get KEY [END] [--prefix] [--limit N] or del KEY [END] [--prefix]. Put -- before a key of get or del that begins with -"));
  }

  /** Parses a read or a deletion; empty if a word looks like an option and is none. */
  private static Optional<TxnOp> select(boolean read, List<Bytes> words, String text) {
    int separator = words.indexOf(Bytes.utf8("--"));
    List<Bytes> keys = new ArrayList<>(separator < 0 ? words : words.subList(0, separator));
    long limit = read ? takeLimit(keys, text) : 0;
    boolean prefix = keys.remove(Bytes.utf8("--prefix"));
    boolean allKeys = !read && keys.remove(Bytes.utf8("--all-keys"));
    if (keys.stream().anyMatch(word -> word.length() > 1 && word.startsWith(Bytes.utf8("-")))) {
      return Optional.empty();
    }
    keys.addAll(separator < 0 ? List.of() : words.subList(separator + 1, words.size()));
    if (keys.size() > (prefix ? 1 : 2) || (keys.isEmpty() && !allKeys)) {
      return Optional.empty();
    }
    // As in etcdctl, an empty end selects one key.
    KeyRange range = keys.isEmpty()
        ? KeyRange.ALL
        : prefix
            ? KeyRange.prefix(keys.get(0))
            : keys.size() == 1 || keys.get(1).isEmpty()
                ? KeyRange.single(keys.get(0))
                : KeyRange.of(keys.get(0), keys.get(1));
    return Optional.of(
        read
            ? TxnOp.range(range, RangeOptions.DEFAULT.withLimit(limit))
            : TxnOp.delete(Deletions.confirmed(range, allKeys), DeleteOptions.DEFAULT));
  }

  /** Parses an action that writes one key; empty if the words are none. */
  private static Optional<TxnOp> write(String verb, List<Bytes> words, String text) {
    boolean expires = words.size() == 4
        && words.get(2).equals(Bytes.utf8("--ttl"))
        && Set.of("put", "append").contains(verb);
    boolean keeps = verb.equals("put")
        && words.size() == 3
        && words.get(2).equals(Bytes.utf8("--keep-deadline"));
    if (words.size() != 2 && !expires && !keeps) {
      return Optional.empty();
    }
    PutOptions options = expires
        ? PutOptions.DEFAULT.withTtl(duration(words.get(3)))
        : keeps ? PutOptions.DEFAULT.keepingDeadline() : PutOptions.DEFAULT;
    Bytes key = words.get(0);
    return switch (verb) {
      case "put" -> Optional.of(TxnOp.put(key, words.get(1), options));
      case "append" -> Optional.of(new TxnOp.Append(key, words.get(1), options.ttlMillis()));
      case "add" -> Optional.of(TxnOp.add(key, number(words.get(1), text)));
      case "min" -> Optional.of(TxnOp.min(key, number(words.get(1), text)));
      case "max" -> Optional.of(TxnOp.max(key, number(words.get(1), text)));
      default -> Optional.empty();
    };
  }

  private static Duration duration(Bytes word) {
    try {
      return Quantities.duration(word.toUtf8());
    } catch (TypeConversionException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static long takeLimit(List<Bytes> words, String text) {
    int at = words.indexOf(Bytes.utf8("--limit"));
    if (at < 0 || at + 1 == words.size()) {
      return 0;
    }
    words.remove(at);
    return number(words.remove(at), text);
  }
}
