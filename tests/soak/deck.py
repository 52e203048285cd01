"""Draws the kinds of faults like cards, so that a short soak leaves none out by chance."""


class Deck:
    """Each kind occurs as often as its weight says before the deck is shuffled again."""

    def __init__(self, weights, random):
        self._all = [kind for kind, weight in weights.items() for _ in range(weight)]
        self._random, self._cards = random, []

    def draw(self, count):
        """Returns different kinds. They are fewer than `count` only if the deck has no more."""
        if len(set(self._cards)) < count:
            self._cards += self._random.sample(self._all, len(self._all))
        kinds = list(dict.fromkeys(self._cards))[:count]
        for kind in kinds:
            self._cards.remove(kind)
        return kinds

    def put_back(self, kinds):
        self._cards[:0] = kinds
