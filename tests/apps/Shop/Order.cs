namespace Shop;

internal sealed record Order(int Id);
