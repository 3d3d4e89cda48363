"""kazoo's recipes, each used by several sessions at once, until stdin ends: `kazoo_recipes.py HOSTS`.

Prints one line of JSON: how often each was done, what was wrong, and how long the slowest step took. A client that holds a lock or
leads adds one to a znode without checking its version: when two do at a time, or a write comes late, the sum is too small.
"""
import json
import sys
import threading
import time
from collections import Counter as Counted

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, NoNodeError

HOSTS = sys.argv[1]
SESSION_TIMEOUT_S = 10
WORKERS = 3
BACKLOG_MAX = 100
patiently = dict(max_tries=-1, delay=0.05, max_delay=0.5)

stop = threading.Event()
done = Counted()
counting = threading.Lock()
complaints = []
longest = {}


def heard(state):
    if state == "LOST" and not stop.is_set():
        complaints.append("a session was lost")


def connect():
    client = KazooClient(HOSTS, SESSION_TIMEOUT_S, connection_retry=patiently, command_retry=patiently)
    client.add_listener(heard)
    client.start(timeout=30)
    return client


def count(recipe):
    with counting:
        done[recipe] += 1


def step(recipe, function):
    """Does a step of a recipe and remembers how long the slowest took."""
    started = time.monotonic()
    result = function()
    longest[recipe] = max(longest.get(recipe, 0), time.monotonic() - started)
    return result


counted_in = set()


def add_one(client, path):
    if path in counted_in:
        complaints.append("%s: two at a time" % path)
    counted_in.add(path)
    data, _ = client.retry(client.get, path)
    client.retry(client.set, path, b"%d" % (int(data) + 1))
    counted_in.discard(path)


def lock(client, _):
    mutex = client.Lock("/recipes/lock")
    while not stop.is_set():
        step("lock", mutex.acquire)
        add_one(client, "/recipes/locked")
        mutex.release()
        count("lock")


def election(client, _):
    candidate = client.Election("/recipes/election")
    while not stop.is_set():
        step("election", lambda: candidate.run(add_one, client, "/recipes/elected"))
        count("election")


counted = []


def counter(client, _):
    counter = client.Counter("/recipes/counter")
    while not stop.is_set():
        step("counter", lambda: counter.__add__(1))
        counted.append(counter.post_value)
        count("counter")


opened = [-1]


def barrier(client, number):
    """The first closes the next barrier, then opens this one; the others wait at each in turn."""
    at = 0
    while not stop.is_set():
        here = client.Barrier("/recipes/barrier-%d" % at)
        if number == 0:
            client.Barrier("/recipes/barrier-%d" % (at + 1)).create()
            opened[0] = at
            step("barrier", here.remove)
            count("barrier")
        elif not step("barrier", lambda: client.retry(here.wait, 1)):
            continue
        elif opened[0] < at:
            complaints.append("barrier %d was passed while it was closed" % at)
        at += 1


put, unknown, consumed = set(), set(), []


def queue(client, number):
    """The first fills the queue, the others empty it."""
    queue = client.LockingQueue("/recipes/queue")
    at = 0
    while not stop.is_set():
        if number == 0:
            if len(put) - len(consumed) > BACKLOG_MAX:
                time.sleep(0.01)
                continue
            at += 1
            try:
                queue.put(b"%d" % at)
                put.add(at)
            except ConnectionLoss:
                unknown.add(at)
        else:
            step("queue", lambda: take(client, queue))


def is_consumed(client, name):
    """A client that read the names before an entry was deleted may lock its name for a moment, as if it were still there."""
    return client.retry(client.exists, "/recipes/queue/entries/" + name) is None


def take(client, queue):
    """Takes an entry; one whose response was lost with the connection stays taken until its session ends."""
    try:
        entry = queue.get(timeout=1)
    except ConnectionLoss:
        return False
    if entry is None:
        return False
    name, _ = queue.processing_element
    response_lost = False
    while True:
        try:
            if not queue.consume() and not (response_lost and is_consumed(client, name)):
                complaints.append("an entry was taken away from who had locked it")
            break
        except ConnectionLoss:
            response_lost = True
        except NoNodeError:  # the response to the deletion was lost, not the deletion
            break
    queue.processing_element = None
    consumed.append(int(entry))
    count("queue")
    return True


def work(recipe, number):
    try:
        client = connect()
        recipe(client, number)
        client.stop()
        client.close()
    except Exception as error:
        complaints.append("%s: %s %s" % (recipe.__name__, type(error).__name__, error))


def check(client):
    for recipe, path in (("lock", "locked"), ("election", "elected")):
        total = int(client.retry(client.get, "/recipes/" + path)[0])
        if total != done[recipe]:
            complaints.append("%s: done %d times, %d are counted" % (recipe, done[recipe], total))
    if len(set(counted)) != len(counted):
        complaints.append("counter: two were given the same number")
    if client.Counter("/recipes/counter").value < len(counted):
        complaints.append("counter: what was added is gone")
    rest = client.LockingQueue("/recipes/queue")
    while take(client, rest):
        pass
    if len(set(consumed)) != len(consumed):
        complaints.append("queue: an entry was consumed twice")
    lost = put - set(consumed)
    if lost:
        complaints.append("queue: %d entries are lost" % len(lost))
    if set(consumed) - put - unknown:
        complaints.append("queue: there were entries that no client put")


first = connect()
for path in ("locked", "elected"):
    first.create("/recipes/" + path, b"0", makepath=True)
first.Barrier("/recipes/barrier-0").create()
recipes = (lock, election, counter, barrier, queue)
each = [(recipe, number) for recipe in recipes for number in range(WORKERS)]
workers = [threading.Thread(target=work, args=args, daemon=True) for args in each]
for worker in workers:
    worker.start()
sys.stdin.read()
stop.set()
for worker in workers:
    worker.join(30)
stuck = sum(worker.is_alive() for worker in workers)
if stuck:
    complaints.append("%d of %d are stuck" % (stuck, len(workers)))
else:
    check(first)
slowest = {recipe: round(1000 * seconds) for recipe, seconds in longest.items()}
print(json.dumps({"done": done, "complaints": sorted(set(complaints)), "longestMs": slowest}))
