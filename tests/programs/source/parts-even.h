/* A part of parts.c. Every other line of its function runs. */
/* It is one line longer. */
static inline int
even_lines(int choice)
{
	int sum = 0;

	if (choice == 2)
		sum += 2;
	if (choice == 3)
		sum += 3;
	if (choice == 4)
		sum += 4;
	if (choice == 5)
		sum += 5;
	if (choice == 6)
		sum += 6;
	if (choice == 7)
		sum += 7;
	return sum + choice;
}
