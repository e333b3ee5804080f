module example {
  requires quorate.client.sdk;
  requires quorate.embedded;
  requires quorate.proto;
}
