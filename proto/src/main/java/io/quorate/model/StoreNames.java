package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates between the ids of stores and the names of their servers. A separate store has no
 * name. Immutable.
 *
 * @hidden
 */
@Internal
public final class StoreNames {
  private static final Pattern STORE = Pattern.compile("\\bstore (\\d{1,18})\\b");
  private static final Pattern SHORT = Pattern.compile("\\bs(\\d{1,18})\\b");
  private static final Pattern ID = Pattern.compile("(?:store-)?([+-]?\\d{1,18})");

  private final List<StoreDescriptor> stores;
  private final Map<Long, String> names = new TreeMap<>();

  public StoreNames(List<StoreStatus> listed) {
    stores = listed.stream().map(StoreStatus::getStore).toList();
    stores.stream()
        .filter(store -> !of(store).isEmpty())
        .forEach(store -> names.put(store.getStoreId(), of(store)));
  }

  /** Returns the name of the store's server; empty if it has none. */
  public static String of(StoreDescriptor store) {
    return store.getLabelsOrDefault(ServerMembers.LABEL, "");
  }

  /** Returns the name of the store's server; empty if it has none. */
  public String of(long store) {
    return names.getOrDefault(store, "");
  }

  /** Returns the name of the server at a peer address; empty if there is none. */
  public String at(String peerAddress) {
    return stores.stream()
        .filter(store -> store.getPeerAddress().equals(peerAddress))
        .map(StoreNames::of)
        .reduce("", (earlier, later) -> later);
  }

  /** Returns the names by the ids of the stores. */
  public Map<Long, String> all() {
    return new TreeMap<>(names);
  }

  /** Returns the text with "store 3 (m1)" in place of "store 3". Commands stay as they are. */
  public String addTo(String text) {
    return STORE.matcher(text).replaceAll(found -> {
      String name = of(Long.parseLong(found.group(1)));
      return Matcher.quoteReplacement(found.group() + (name.isEmpty() ? "" : " (" + name + ")"));
    });
  }

  /** Returns a legend such as "s3=m1,s4=m4" for the stores that a text names as s3 and s4. */
  public String legendOf(String text) {
    return SHORT
        .matcher(text)
        .results()
        .map(found -> Long.parseLong(found.group(1)))
        .distinct()
        .filter(names::containsKey)
        .map(store -> "s" + store + "=" + of(store))
        .collect(Collectors.joining(","));
  }

  /** Returns whether the text is a number. */
  public static boolean isId(String text) {
    return text.matches("[+-]?\\d{1,18}");
  }

  /**
   * Returns the store that an operator means. The earlier stores of a server count only if it has
   * no current one.
   *
   * @throws IllegalArgumentException unless the word is the name or the id of exactly one store
   */
  public StoreId find(String name) {
    List<StoreDescriptor> named = stores.stream()
        .filter(store -> !name.isEmpty() && of(store).equals(name))
        .toList();
    List<Long> current = named.stream()
        .filter(store ->
            store.getState() != StoreState.RETIRED && !LostAddress.isLost(store.getPeerAddress()))
        .map(StoreDescriptor::getStoreId)
        .toList();
    Matcher id = ID.matcher(name);
    if (id.matches()) {
      return byId(name, Long.parseLong(id.group(1)), current);
    } else if (current.size() > 1) {
      throw new IllegalArgumentException(
          "several servers are named '" + name + "': use one of the store ids " + current);
    } else if (!named.isEmpty()) {
      return new StoreId(
          current.isEmpty() ? named.get(named.size() - 1).getStoreId() : current.get(0));
    }
    throw new IllegalArgumentException(
        "no server is named '" + name + "': use a name or an id of 'quorate store list'");
  }

  /** A store that PD does not list may still be meant, as in a recovery. */
  private static StoreId byId(String word, long id, List<Long> named) {
    String form = isId(word) ? "store-" : "";
    named.stream().filter(other -> other != id).findFirst().ifPresent(other -> {
      throw new IllegalArgumentException("'" + word + "' is both the name of store " + other
          + " and the id of store " + id + ": write " + form + other + " or " + form + id);
    });
    return new StoreId(id);
  }
}
