package example;

import io.quorate.client.KvClient;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.TypedView;
import io.quorate.model.Bytes;

/** Moves money between accounts, which may lie in different regions and on different stores. */
public final class Bank {
  static final Bytes PREFIX = Bytes.utf8("example/accounts/");

  private final KvClient client;
  private final TypedView<String, Long> accounts;

  public Bank(KvClient client) {
    this.client = client;
    this.accounts = TypedView.of(client, PREFIX, Codecs.STRING, Codecs.LONG);
  }

  public void open(String account, long balance) {
    accounts.put(account, balance);
  }

  public long balance(String account) {
    return accounts.get(account).orElseThrow();
  }

  /** Moves the amount, or nothing if the account has less. Returns whether it was moved. */
  public boolean transfer(String from, String to, long amount) {
    // After a conflict with another transaction the function runs again, so it has no other
    // effects.
    return client
        .blocking()
        .transact(tx -> {
          long available = accounts.in(tx).get(from).orElseThrow();
          if (available < amount) {
            return false;
          }
          accounts.in(tx).put(from, available - amount);
          accounts.in(tx).put(to, accounts.in(tx).get(to).orElseThrow() + amount);
          return true;
        })
        .value();
  }
}
